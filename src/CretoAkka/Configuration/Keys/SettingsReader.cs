using System.Collections.Immutable;
using System.Globalization;
using CretoAkka.Configuration.Hocon;
using CretoAkka.Configuration.Values;

namespace CretoAkka.Configuration.Keys;

/// <summary>
/// Reads the section <c>creto</c>, or the section of a named instance. Use one reader for each section.
/// </summary>
/// <param name="section">The section.</param>
/// <param name="root">The full key of the section, for error messages.</param>
internal sealed class SettingsReader(ObjectNode section, string root = CretoKeys.Root)
{
    private const string PeersPath = $"{CretoKeys.Circuits}.{CretoKeys.Peers}";

    /// <summary>Every key that the section may have.</summary>
    public static readonly SettingKeyTable<CretoDraft> AllKeys =
        new(CretoKeys.All, PeersPath, MembersReader.Path, InstancesReader.Section);

    private static readonly SettingKeyTable<PeerDraft> OwnKeys = new(PeerKeys.Own);

    private readonly ProblemList _problems = new();

    /// <summary>Reads the settings. Any errors are collected in <see cref="Problems"/>.</summary>
    public CretoSettings Read()
    {
        var all = new SectionReader<CretoDraft>(AllKeys, $"{root}.", _problems)
            .Read(section, CretoDraft.Blank);
        all = all with { Quorum = all.Quorum with { Members = MembersReader.Read(section, root, _problems) } };
        var peers = ReadPeers(all.Default);
        // Check the rules between keys only if every value was read. An unreadable value is still a placeholder, and
        // would cause false errors.
        if (_problems.ToImmutable().IsEmpty)
        {
            var check = new OrderCheck(LocationOf, _problems);
            check.Apply(SettingOrder.OfPeer, all, peers);
            check.Apply(SettingOrder.OfAll, all, peers);
            CheckNumberOfPeers(all, peers.Count);
            CheckAddresses(peers);
            CheckNode(all);
            CheckToken(all);
        }
        return SettingsBuilder.Build(all, peers);
    }

    /// <summary>The errors, ordered by their position in the configuration.</summary>
    public ImmutableArray<ConfigurationProblem> Problems => _problems.ToImmutable();

    private ImmutableDictionary<PeerId, PeerDraft> ReadPeers(PeerDraft @default)
    {
        var read = ImmutableDictionary.CreateBuilder<PeerId, PeerDraft>();
        switch (section.Find([CretoKeys.Circuits, CretoKeys.Peers]))
        {
            case null:
                break;
            case ObjectNode peers:
                foreach (var (name, node) in peers.Fields)
                    ReadPeer(name, node, @default, read);
                break;
            case var other:
                Refuse(other, PeersPath, "a section with a section for each peer");
                break;
        }
        return read.ToImmutable();
    }

    private void ReadPeer(
        string name, ConfigurationNode node, PeerDraft @default, ImmutableDictionary<PeerId, PeerDraft>.Builder into)
    {
        var path = $"{PeersPath}.{HoconText.Segment(name)}";
        if (!SettingsBuilder.IsName(name))
            Refuse(node, path, SettingsBuilder.ExpectedName);
        else if (node is ObjectNode own)
            into[new PeerId(name)] = new SectionReader<PeerDraft>(OwnKeys, $"{root}.{path}.", _problems)
                .Read(own, @default);
        else
            Refuse(node, path, "a section in { }");
    }

    private void CheckNumberOfPeers(CretoDraft all, int peers)
    {
        if (peers > all.MaxPeers)
            Refuse(CretoKeys.MaxPeers, all, SettingsBuilder.ExpectedPeers(peers));
    }

    private void CheckAddresses(ImmutableDictionary<PeerId, PeerDraft> peers)
    {
        foreach (var (peer, draft, expected) in AddressCheck.Shared(peers))
        {
            var (key, origin) = LocationOf(PeerKeys.Address, peer);
            _problems.Add(ConfigurationProblem.OfValue(origin, key, PeerKeys.Address.Write(draft), expected));
        }
    }

    private void CheckNode(CretoDraft all)
    {
        if (SettingsBuilder.IsNonMember(all))
            Refuse(CretoKeys.Node, all, SettingsBuilder.ExpectedMember);
    }

    private void CheckToken(CretoDraft all)
    {
        if (SettingsBuilder.IsUnguarded(all))
            Refuse(DashboardKeys.Token, all, SettingsBuilder.ExpectedToken);
    }

    private void Refuse(SettingKey<CretoDraft> key, CretoDraft all, string expected)
    {
        var (path, origin) = LocationOf(key, peer: null);
        _problems.Add(ConfigurationProblem.OfValue(origin, path, key.Write(all), expected));
    }

    private void Refuse(ConfigurationNode node, string path, string expected) =>
        _problems.Add(ConfigurationProblem.OfNode(node.Origin, $"{root}.{path}", node, expected));

    // If a peer does not override a key, its value comes from the common settings.
    private (string Key, ConfigurationOrigin Origin) LocationOf(SettingKey key, PeerId? peer)
    {
        if (key is not SettingKey<PeerDraft>)
            return ($"{root}.{key.Path}", OriginOf(key.Path.Split('.')));
        var path = key.Path.Split('.');
        if (peer is { } id && section.Find([CretoKeys.Circuits, CretoKeys.Peers, id.Value, .. path]) is { } own)
            return ($"{root}.{PeersPath}.{HoconText.Segment(id.Value)}.{key.Path}", own.Origin);
        return ($"{root}.{CretoKeys.Circuits}.{key.Path}", OriginOf([CretoKeys.Circuits, .. path]));
    }

    private ConfigurationOrigin OriginOf(string[] path) => section.Find(path)?.Origin ?? ConfigurationOrigin.Unknown;
}

/// <summary>Reads a section into a draft. Errors go to <paramref name="problems"/>, and reading continues.</summary>
internal sealed class SectionReader<TDraft>(SettingKeyTable<TDraft> table, string prefix, ProblemList problems)
{
    /// <summary>Reads a section, except the inner sections whose keys are names that the user chooses.</summary>
    public TDraft Read(ObjectNode section, TDraft draft)
    {
        Read(section, above: "", ref draft);
        return draft;
    }

    private void Read(ObjectNode section, string above, ref TDraft draft)
    {
        foreach (var (name, node) in section.Fields)
        {
            if (problems.IsFull)
                return;
            var path = above + HoconText.Segment(name);
            if (table.IsOfNames(path))
                continue;
            if (table.Find(path) is { } key)
                ReadKey(key, node, ref draft);
            else if (table.IsSection(path) && node is ObjectNode inner)
                Read(inner, path + ".", ref draft);
            else if (table.IsSection(path))
                problems.Add(ConfigurationProblem.OfNode(node.Origin, prefix + path, node, "a section in { }"));
            else
                RefuseUnknown(path, node);
        }
    }

    private void ReadKey(SettingKey<TDraft> key, ConfigurationNode node, ref TDraft draft)
    {
        string? meant = null;
        if (TextOf(key, node) is { } text && key.TryApply(ref draft, text, out meant))
            return;
        problems.Add(ConfigurationProblem.OfNode(
            node.Origin, prefix + key.Path, Shown(key, node), key.Expected, meant));
    }

    private static string? TextOf(SettingKey<TDraft> key, ConfigurationNode node) => node switch
    {
        TextNode text => text.Text,
        ArrayNode list when key.IsList => list.ToText(),
        _ => null,
    };

    // If the most similar known key is a secret, the value is masked, because the unknown key may be a misspelling of
    // that key.
    private void RefuseUnknown(string path, ConfigurationNode node)
    {
        var nearest = table.Nearest(path);
        var isName = prefix.Contains($".{CretoKeys.Peers}.", StringComparison.Ordinal) && HasKnownKey(node);
        problems.Add(ConfigurationProblem.OfNode(
            node.Origin,
            prefix + path,
            Shown(table.Find(nearest), node),
            isName ? "a known key; write a peer's name that has dots in double quotes" : "a known key",
            isName ? Quoted(path, node) : table.Suggest(path) is { } meant ? prefix + meant : null));
    }

    // HOCON reads a peer name with unquoted dots as nested sections. Returns the key with the whole name in quotes, as
    // a suggestion for the error message.
    private string Quoted(string path, ConfigurationNode node)
    {
        var name = prefix.LastIndexOf($".{CretoKeys.Peers}.", StringComparison.Ordinal) + CretoKeys.Peers.Length + 2;
        var rest = path;
        while (node is ObjectNode { Fields: { IsEmpty: false } fields }
            && fields.First() is var (key, inner) && !IsKnown(key))
            (rest, node) = ($"{rest}.{key}", inner);
        return prefix[..name] + Printable.Quote(prefix[name..] + rest);
    }

    private bool HasKnownKey(ConfigurationNode node) =>
        node is ObjectNode section && section.Fields.Any(f => IsKnown(f.Key) || HasKnownKey(f.Value));

    private bool IsKnown(string path) => table.Find(path) is not null || table.IsSection(path);

    private static ConfigurationNode Shown(SettingKey<TDraft>? key, ConfigurationNode node) =>
        key is { IsSecret: true } ? new TextNode(Secret.Mask, node.Origin) : node;
}

/// <summary>Reads <c>creto.quorum.members</c>: names with weights.</summary>
internal static class MembersReader
{
    /// <summary>The path of the members section, relative to <c>creto</c>.</summary>
    public const string Path = $"{QuorumKeys.Section}.{QuorumKeys.Members}";

    /// <summary>Returns the key of a member, relative to <c>creto</c>.</summary>
    public static string PathOf(string name) => $"{Path}.{HoconText.Segment(name)}";

    /// <summary>Reads the members.</summary>
    /// <param name="section">The section <c>creto</c>, or that of an instance.</param>
    /// <param name="root">The full key of <paramref name="section"/>, for error messages.</param>
    /// <param name="problems">Receives the errors.</param>
    public static ImmutableDictionary<PeerId, long> Read(ObjectNode section, string root, ProblemList problems)
    {
        var read = ImmutableDictionary.CreateBuilder<PeerId, long>();
        switch (section.Find([QuorumKeys.Section, QuorumKeys.Members]))
        {
            case null:
                break;
            case ObjectNode members:
                foreach (var (name, node) in members.Fields)
                    if (Expected(name, node, out var weight) is { } expected)
                        problems.Add(Problem($"{root}.{PathOf(name)}", node, expected));
                    else
                        read[name] = weight;
                break;
            case var other:
                problems.Add(Problem($"{root}.{Path}", other, "a section with a weight for each member"));
                break;
        }
        return read.ToImmutable();
    }

    // Returns a description of the valid values for the error message, or null if the member is valid.
    private static string? Expected(string name, ConfigurationNode node, out long weight)
    {
        weight = 0;
        if (!SettingsBuilder.IsName(name))
            return SettingsBuilder.ExpectedName;
        var kind = QuorumKeys.Weight;
        if (node is TextNode text && kind.TryRead(text.Text, out weight, out _) && kind.Allows(weight))
            return null;
        // A dot in a name without quotes creates a section.
        return node is ObjectNode ? $"{kind.Expected}; write a name that has dots in double quotes" : kind.Expected;
    }

    private static ConfigurationProblem Problem(string key, ConfigurationNode node, string expected) =>
        ConfigurationProblem.OfNode(node.Origin, key, node, expected);
}

/// <summary>Creates settings from drafts, and checks the rules for all peers together.</summary>
internal static class SettingsBuilder
{
    public static string ExpectedName { get; } = string.Create(
        CultureInfo.InvariantCulture, $"a peer's name of 1 to {PeerId.MaxLength} characters");

    public const string ExpectedMember =
        $"the name of a member, one of {CretoKeys.Root}.{QuorumKeys.Section}.{QuorumKeys.Members}{OrLearner}";

    public const string OrLearner = $"; or {CretoKeys.Root}.{QuorumKeys.Section}.learner = on if this node has no vote";

    public const string ExpectedToken =
        $"a secret text, because {CretoKeys.Root}.{DashboardKeys.Section}.{DashboardKeys.AllowControl} is on";

    public static string ExpectedPeers(int peers) =>
        string.Create(CultureInfo.InvariantCulture, $"at least {peers}, the number of peers that are configured");

    public static bool IsName(string name) => name.Length is > 0 and <= PeerId.MaxLength;

    // A node without a configured name uses the name of its actor system, which is not known here. MembersCheck checks
    // such a node later.
    public static bool IsNonMember(CretoDraft all) =>
        all is { Node.Length: > 0, Quorum: { Learner: false, Members: { IsEmpty: false } members } }
        && IsName(all.Node)
        && !members.ContainsKey(all.Node);

    /// <summary>Returns whether control is allowed without a token, so that anybody could change circuits.</summary>
    public static bool IsUnguarded(CretoDraft all) => all.Dashboard is { AllowControl: true, Token: "" };

    public static CretoSettings Build(CretoDraft all, ImmutableDictionary<PeerId, PeerDraft> peers) => new()
    {
        Node = all.Node,
        Default = all.Default.ToSettings(),
        Peers = peers.ToImmutableDictionary(p => p.Key, p => p.Value.ToSettings()),
        Fallback = all.Fallback,
        Session = all.Session with { FailureRate = all.SessionRateOn ? all.SessionRate : null },
        Quorum = all.Quorum,
        Metrics = all.Metrics,
        Dashboard = all.Dashboard,
        Memory = all.Memory,
        MaxPeers = all.MaxPeers,
    };
}
