using System.Collections.Immutable;
using CretoAkka.Configuration.Hocon;

namespace CretoAkka.Configuration.Keys;

/// <summary>
/// Checks settings that were built in code, with the same rules and error messages as settings from a file.
/// </summary>
internal sealed class SettingsCheck
{
    private const string CircuitKeys = $"{CretoKeys.Root}.{CretoKeys.Circuits}.";

    private readonly ProblemList _problems = new();
    private readonly PeerId? _only;

    private SettingsCheck(PeerId? only) => _only = only;

    public static ImmutableArray<ConfigurationProblem> Of(CretoSettings settings)
    {
        var check = new SettingsCheck(only: null);
        check.Check(settings);
        return check._problems.ToImmutable();
    }

    /// <summary>
    /// Checks the settings of one peer, or the settings for all peers if <paramref name="peer"/> is null.
    /// </summary>
    public static ImmutableArray<ConfigurationProblem> Of(PeerSettings settings, PeerId? peer)
    {
        var check = new SettingsCheck(peer);
        var draft = PeerDraft.Of(settings);
        check.CheckKeys(PeerKeys.Own, draft, key => check.LocationOf(key, peer).Key);
        var order = new OrderCheck(check.LocationOf, check._problems);
        order.Apply(SettingOrder.OfPeer, CretoDraft.Blank with { Default = draft }, []);
        return check._problems.ToImmutable();
    }

    private void Check(CretoSettings settings)
    {
        var all = CretoDraft.Of(settings);
        var peers = settings.Peers.ToImmutableDictionary(p => p.Key, p => PeerDraft.Of(p.Value));
        CheckKeys(CretoKeys.All, all, key => $"{CretoKeys.Root}.{key.Path}");
        foreach (var (peer, draft) in peers)
            CheckPeer(peer, draft, all.Default);
        foreach (var (member, weight) in all.Quorum.Members)
            CheckMember(member, weight);
        var order = new OrderCheck(LocationOf, _problems);
        order.Apply(SettingOrder.OfPeer, all, peers);
        order.Apply(SettingOrder.OfAll, all, peers);
        foreach (var (peer, draft, expected) in AddressCheck.Shared(peers))
            Refuse(LocationOf(PeerKeys.Address, peer).Key, PeerKeys.Address.Write(draft), expected);
        if (peers.Count > all.MaxPeers)
            Refuse(CretoKeys.MaxPeers, all, SettingsBuilder.ExpectedPeers(peers.Count));
        if (SettingsBuilder.IsNonMember(all))
            Refuse(CretoKeys.Node, all, SettingsBuilder.ExpectedMember);
        if (SettingsBuilder.IsUnguarded(all))
            Refuse(DashboardKeys.Token, all, SettingsBuilder.ExpectedToken);
    }

    // Checks only the values that the peer overrides. An error in an inherited value is reported once, for the common
    // settings.
    private void CheckPeer(PeerId peer, PeerDraft draft, PeerDraft @default)
    {
        if (!SettingsBuilder.IsName(peer.Value))
            Refuse(
                $"{CircuitKeys}{CretoKeys.Peers}.{HoconText.Segment(peer.Value)}", peer.Value,
                SettingsBuilder.ExpectedName);
        var own = PeerKeys.Own.Where(key => !Equals(key.ValueOf(draft), key.ValueOf(@default)));
        CheckKeys(own, draft, key => LocationOf(key, peer).Key);
    }

    private void CheckMember(PeerId member, long weight)
    {
        var key = $"{CretoKeys.Root}.{MembersReader.PathOf(member.Value)}";
        if (!SettingsBuilder.IsName(member.Value))
            Refuse(key, member.Value, SettingsBuilder.ExpectedName);
        if (!QuorumKeys.Weight.Allows(weight))
            Refuse(key, QuorumKeys.Weight.Write(weight), QuorumKeys.Weight.Expected);
    }

    private void CheckKeys<TDraft>(IEnumerable<SettingKey<TDraft>> keys, TDraft draft, Func<SettingKey, string> name)
    {
        foreach (var key in keys)
            if (!key.Allows(draft))
                Refuse(name(key), key.Write(draft), key.Expected);
    }

    private void Refuse(SettingKey<CretoDraft> key, CretoDraft all, string expected) =>
        Refuse(LocationOf(key, peer: null).Key, key.Write(all), expected);

    private void Refuse(string key, string value, string expected) =>
        _problems.Add(ConfigurationProblem.OfValue(ConfigurationOrigin.Code, key, value, expected));

    private (string Key, ConfigurationOrigin Origin) LocationOf(SettingKey key, PeerId? peer)
    {
        if (key is not SettingKey<PeerDraft>)
            return ($"{CretoKeys.Root}.{key.Path}", ConfigurationOrigin.Code);
        var section = (peer ?? _only) is { } id ? $"{CretoKeys.Peers}.{HoconText.Segment(id.Value)}." : "";
        return ($"{CircuitKeys}{section}{key.Path}", ConfigurationOrigin.Code);
    }
}

/// <summary>Checks that pairs of keys are in order, such as a minimum and its maximum.</summary>
/// <param name="location">
/// Returns the full name of a key and the origin of its value for a given peer. A null peer stands for the common
/// settings.
/// </param>
/// <param name="problems">Receives the errors.</param>
internal sealed class OrderCheck(
    Func<SettingKey, PeerId?, (string Key, ConfigurationOrigin Origin)> location, ProblemList problems)
{
    /// <summary>Applies the rules to the common settings, and to each peer whose values differ from them.</summary>
    public void Apply(
        ImmutableArray<SettingOrder> rules, CretoDraft all, IEnumerable<KeyValuePair<PeerId, PeerDraft>> peers)
    {
        foreach (var rule in rules)
            if (rule.IsBroken(all, all.Default))
                Report(rule, all, all.Default, peer: null);
        foreach (var (peer, draft) in peers)
            foreach (var rule in rules)
                if (rule.IsBroken(all, draft) && !rule.IsAlike(all, draft, all.Default))
                    Report(rule, all, draft, peer);
    }

    // Blames the value that the user set, not the default that it conflicts with.
    private void Report(SettingOrder rule, CretoDraft all, PeerDraft draft, PeerId? peer)
    {
        var (lowKey, lowOrigin) = location(rule.Low, peer);
        var (highKey, highOrigin) = location(rule.High, peer);
        var (low, high) = (Write(rule.Low, all, draft), Write(rule.High, all, draft));
        if (IsDefault(lowOrigin) && !IsDefault(highOrigin))
            Blame(highOrigin, highKey, high, $"at least {low}, which is {lowKey} ({lowOrigin})");
        else
            Blame(lowOrigin, lowKey, low, $"at most {high}, which is {highKey} ({highOrigin})");
    }

    private void Blame(ConfigurationOrigin origin, string key, string value, string expected) =>
        problems.Add(ConfigurationProblem.OfValue(origin, key, value, expected));

    private static bool IsDefault(ConfigurationOrigin origin) => CretoConfiguration.IsReference(origin);

    private static string Write(SettingKey key, CretoDraft all, PeerDraft draft) =>
        key is SettingKey<PeerDraft> own ? own.Write(draft) : ((SettingKey<CretoDraft>)key).Write(all);
}

/// <summary>
/// The rule that <paramref name="Low"/> must not exceed <paramref name="High"/> whenever <paramref name="Applies"/> is
/// true. Immutable.
/// </summary>
internal sealed record SettingOrder(SettingKey Low, SettingKey High, Func<CretoDraft, PeerDraft, bool> Applies)
{
    /// <summary>Rules between the settings of one peer.</summary>
    public static readonly ImmutableArray<SettingOrder> OfPeer =
    [
        new(PeerKeys.MinTimeout, PeerKeys.MaxTimeout, Always),
        new(PeerKeys.MinTimeout, PeerKeys.BaseTimeout, Always),
        new(PeerKeys.BaseTimeout, PeerKeys.MaxTimeout, Always),
        new(PeerKeys.MinSamples, PeerKeys.MaxSamples, Always),
        new(PeerKeys.RateMinOutcomes, PeerKeys.RateWindow, Always),
        new(PeerKeys.SlowMinOutcomes, PeerKeys.SlowWindow, Always),
        new(PeerKeys.Timeout, PeerKeys.BackoffMax, (_, peer) => peer.Backoff.Grows),
    ];

    /// <summary>Rules between the settings of a peer and the common settings.</summary>
    public static readonly ImmutableArray<SettingOrder> OfAll =
    [
        // The acknowledgement timeout lies between these two values.
        new(CretoKeys.SessionMinTimeout, PeerKeys.MaxTimeout, (_, peer) => peer.Settings.Session && peer.AdaptiveOn),
        // A file may state the usual 64 MiB beside a smaller total. The total then applies.
        new(CretoKeys.MaxQueueBytes, CretoKeys.MaxTotalBytes,
            (all, _) => all.Fallback is { MaxQueueBytes: not FallbackSettings.DefaultBytes, GivenTotalBytes: { } }),
        // A profile may state the usual maximum. A larger window of the user's then stays as it is.
        new(CretoKeys.WindowBytes, CretoKeys.WindowMaxBytes,
            (all, _) => all.Session.WindowMaxBytes is not (0 or SessionSettings.UsualMaxWindow)),
        // An idle member is heard only once per keep-alive, so a shorter window would count it as silent.
        new(CretoKeys.KeepAlive, QuorumKeys.LocalIsolationWindow, (all, _) => !all.Quorum.Members.IsEmpty),
    ];

    /// <summary>Returns whether the rule is broken.</summary>
    public bool IsBroken(CretoDraft all, PeerDraft peer) => Applies(all, peer) && Compare(all, peer) > 0;

    /// <summary>
    /// Returns whether the rule treats two peers alike: they have the same values for the rule's two keys, and the rule
    /// applies to both peers or to neither.
    /// </summary>
    public bool IsAlike(CretoDraft all, PeerDraft peer, PeerDraft other) =>
        Equals(ValueOf(Low, all, peer), ValueOf(Low, all, other))
        && Equals(ValueOf(High, all, peer), ValueOf(High, all, other))
        && Applies(all, peer) == Applies(all, other);

    private int Compare(CretoDraft all, PeerDraft peer) =>
        Comparer<object>.Default.Compare(ValueOf(Low, all, peer), ValueOf(High, all, peer));

    private static object? ValueOf(SettingKey key, CretoDraft all, PeerDraft peer) =>
        key is SettingKey<PeerDraft> own ? own.ValueOf(peer) : ((SettingKey<CretoDraft>)key).ValueOf(all);

    private static bool Always(CretoDraft all, PeerDraft peer) => true;
}

/// <summary>
/// Finds peers that share an address. One actor would then get the messages of several peers and count for all of them.
/// </summary>
internal static class AddressCheck
{
    /// <summary>
    /// Returns each peer whose address another peer already has, sorted by name, with the text for its error message.
    /// Addresses are compared ignoring case, because host names are case-insensitive.
    /// </summary>
    public static IEnumerable<(PeerId Peer, PeerDraft Draft, string Expected)> Shared(
        IEnumerable<KeyValuePair<PeerId, PeerDraft>> peers) =>
        from same in peers
            .Where(peer => peer.Value.Settings.Address is not null)
            .OrderBy(peer => peer.Key.Value, StringComparer.Ordinal)
            .GroupBy(peer => peer.Value.Settings.Address, StringComparer.OrdinalIgnoreCase)
        from late in same.Skip(1)
        select (late.Key, late.Value, ExpectedBeside(same.First().Key));

    private static string ExpectedBeside(PeerId other) =>
        $"an address of its own: {HoconText.Value(other.Value)} already has this one";
}

/// <summary>
/// Checks that this node is a member. This check needs the actor system, because a node without a configured name uses
/// the name of its actor system.
/// </summary>
internal static class MembersCheck
{
    /// <summary>Refuses a membership that does not include this node, unless it is a learner.</summary>
    /// <param name="settings">The settings of the node.</param>
    /// <param name="node">The name of the node.</param>
    /// <param name="origin">The origin of the settings.</param>
    /// <exception cref="CretoConfigurationException">
    /// Members are declared, and this node is not one of them.
    /// </exception>
    public static void Check(CretoSettings settings, string node, ConfigurationOrigin origin)
    {
        var members = settings.Quorum.Members;
        if (members.IsEmpty || members.ContainsKey(node) || settings.Quorum.Learner)
            return;
        var key = $"{CretoKeys.Root}.{MembersReader.Path}";
        var names = members.Keys.Select(member => member.Value).Order(StringComparer.Ordinal);
        var why = settings.Node.Length > 0
            ? $"which is {CretoKeys.Root}.{CretoKeys.Node.Path}"
            : $"the actor system's name, because {CretoKeys.Root}.{CretoKeys.Node.Path} is empty";
        throw new CretoConfigurationException(ConfigurationProblem.OfValue(
            origin, key, string.Join(", ", names),
            $"this node among them, {HoconText.Value(node)}, {why}{SettingsBuilder.OrLearner}"));
    }
}

/// <summary>Collects errors up to a limit, so that the report stays readable.</summary>
internal sealed class ProblemList
{
    private const int MaxCount = 100;

    private readonly List<ConfigurationProblem> _problems = [];

    public bool IsFull => _problems.Count >= MaxCount;

    public void Add(ConfigurationProblem problem)
    {
        if (!IsFull)
            _problems.Add(problem);
    }

    /// <summary>Returns the errors ordered by file, line and column, and then by key.</summary>
    public ImmutableArray<ConfigurationProblem> ToImmutable() =>
    [
        .. _problems
            .OrderBy(p => p.Origin.Source, StringComparer.Ordinal)
            .ThenBy(p => p.Origin.Line).ThenBy(p => p.Origin.Column)
            .ThenBy(p => p.Key, StringComparer.Ordinal),
    ];
}
