using System.Collections.Immutable;
using CretoAkka.Configuration.Hocon;
using CretoAkka.Configuration.Values;
using ById = System.Collections.Generic.Dictionary<string, object?>;

namespace CretoAkka.Configuration.Keys;

/// <summary>A setting that differs between two sets of settings. Immutable.</summary>
/// <param name="Key">The full key, without the prefix of a named instance.</param>
/// <param name="Before">The value before.</param>
/// <param name="After">The value after.</param>
/// <param name="IsReadAtStart">Whether a node reads the setting only when it starts.</param>
internal sealed record SettingChange(string Key, string Before, string After, bool IsReadAtStart)
{
    /// <summary>Returns the change as a part of a log entry.</summary>
    public override string ToString() => $"{Key} {Before} -> {After}";
}

/// <summary>Compares two sets of settings key by key.</summary>
internal static class SettingsDifference
{
    private const string None = "none";

    // The sections and keys that can change while the node runs. All other settings are fixed when the node creates its
    // queues and sessions.
    private static readonly ImmutableArray<string> Reloadable =
    [
        $"{CretoKeys.Circuits}.", "dashboard.", "quorum.epoch", "quorum.margin", "quorum.max-open",
        "quorum.max-unknown-peers", "quorum.learner",
    ];

    // The keys of a rule that is off count as having these values.
    private static readonly ById Defaults = CretoKeys.NodeBinder.Values(CretoConfiguration.Reference
        .WithText("creto.circuit-breaker { failure-rate.enabled = on, slow-calls.enabled = on }", None)
        .ToSettings()).ToDictionary();

    /// <summary>Returns every setting that differs, in the order of the keys; peers and members come last.</summary>
    public static ImmutableArray<SettingChange> Between(CretoSettings before, CretoSettings after) =>
    [
        .. Changes(CretoKeys.OfNode.All, Of(before), Of(after), $"{CretoKeys.Root}.", key => !IsReloadable(key.Path)),
        .. Names(before.Peers, after.Peers).SelectMany(peer => OfPeer(peer, before, after)),
        .. Names(before.Quorum.Members, after.Quorum.Members)
            .Select(member => OfMember(member, before.Quorum, after.Quorum))
            .Where(change => change.Before != change.After),
    ];

    /// <summary>Lists the values that differ between two settings of a circuit, for a log entry.</summary>
    public static string Describe(PeerSettings before, PeerSettings after) =>
        string.Join(", ", Changes(CretoKeys.OfPeer.All, Of(before), Of(after), prefix: "", isReadAtStart: _ => false));

    private static bool IsReloadable(string path) =>
        !path.StartsWith($"{CretoKeys.Circuits}.fallback.", StringComparison.Ordinal)
        && Reloadable.Any(prefix => path.StartsWith(prefix, StringComparison.Ordinal));

    private static IEnumerable<SettingChange> OfPeer(PeerId peer, CretoSettings before, CretoSettings after)
    {
        var path = $"{CretoKeys.Root}.{CretoKeys.PathOf(CretoKeys.PeerSections, peer)}";
        if (!before.Peers.TryGetValue(peer, out var old))
            return [new(path, None, Shown(after.Peers[peer]), IsReadAtStart: false)];
        if (!after.Peers.TryGetValue(peer, out var now))
            return [new(path, Shown(old), None, IsReadAtStart: false)];
        // Skip the keys that the peer inherits. A change of the common settings is reported once, not for each peer.
        var own = Different(CretoKeys.OfPeer.All, Of(old), Of(before.Default))
            .Union(Different(CretoKeys.OfPeer.All, Of(now), Of(after.Default)));
        // Changing whether a peer has a session, or removing its address, needs a restart, because messages may be
        // waiting for the peer.
        return Changes(CretoKeys.OfPeer.All.Intersect(own), Of(old), Of(now), $"{path}.", key =>
            key.Id == CretoKeys.HasSession || (key.Id == CretoKeys.Address && now.Address is null));
    }

    private static SettingChange OfMember(PeerId member, QuorumSettings before, QuorumSettings after) => new(
        $"{CretoKeys.Root}.{CretoKeys.PathOf(CretoKeys.Members, member)}",
        before.Members.TryGetValue(member, out var old) ? CretoKeys.Weight.Write(old) : None,
        after.Members.TryGetValue(member, out var now) ? CretoKeys.Weight.Write(now) : None,
        IsReadAtStart: false);

    private static IEnumerable<SettingChange> Changes(
        IEnumerable<SettingKey> keys, ById before, ById after, string prefix, Func<SettingKey, bool> isReadAtStart) =>
        from key in Different(keys, before, after)
        select new SettingChange(prefix + key.Path, Shown(key, before), Shown(key, after), isReadAtStart(key));

    // A list is a new object each time it is read, so it is compared as text.
    private static IEnumerable<SettingKey> Different(IEnumerable<SettingKey> keys, ById before, ById after) =>
        keys.Where(key => key.Kind is ListOfTexts
            ? Shown(key, before) != Shown(key, after)
            : !Equals(ValueOf(key, before), ValueOf(key, after)));

    private static ById Of(CretoSettings node) => CretoKeys.NodeBinder.Values(node).ToDictionary();

    private static ById Of(PeerSettings peer) => CretoKeys.PeerBinder.Values(peer).ToDictionary();

    private static object? ValueOf(SettingKey key, ById values) => values.GetValueOrDefault(key.Id, Defaults[key.Id]);

    private static string Shown(PeerSettings peer) =>
        peer.Address is { } address ? HoconText.Value(address) : "{ }";

    private static string Shown(SettingKey key, ById values) => HoconText.Value(key.Kind.Write(ValueOf(key, values)));

    private static IEnumerable<PeerId> Names<T>(
        ImmutableDictionary<PeerId, T> before, ImmutableDictionary<PeerId, T> after) =>
        before.Keys.Union(after.Keys).OrderBy(name => name.Value, StringComparer.Ordinal);
}
