using System.Collections.Immutable;
using CretoAkka.Configuration.Hocon;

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
    private const string PeersKey = $"{CretoKeys.Root}.{CretoKeys.Circuits}.{CretoKeys.Peers}";

    // The sections and keys that can change while the node runs. All other settings are fixed when the node creates its
    // queues and sessions.
    private static readonly ImmutableArray<string> Reloadable =
    [
        $"{CretoKeys.Circuits}.", $"{DashboardKeys.Section}.", "quorum.epoch", "quorum.margin", "quorum.max-open",
        "quorum.max-unknown-peers", "quorum.learner",
    ];

    /// <summary>Returns every setting that differs, in the order of the keys; peers and members come last.</summary>
    public static ImmutableArray<SettingChange> Between(CretoSettings before, CretoSettings after)
    {
        var (old, now) = (CretoDraft.Of(before), CretoDraft.Of(after));
        return
        [
            .. Changes(CretoKeys.All, old, now, $"{CretoKeys.Root}.", key => !IsReloadable(key.Path)),
            .. Names(before.Peers, after.Peers).SelectMany(peer => OfPeer(peer, before, after)),
            .. Names(before.Quorum.Members, after.Quorum.Members)
                .Select(member => OfMember(member, before.Quorum, after.Quorum))
                .Where(change => change.Before != change.After),
        ];
    }

    /// <summary>Lists the values that differ between two settings of a circuit, for a log entry.</summary>
    public static string Describe(PeerSettings before, PeerSettings after) => string.Join(
        ", ", Changes(PeerKeys.Own, PeerDraft.Of(before), PeerDraft.Of(after), prefix: "", isReadAtStart: _ => false));

    private static bool IsReloadable(string path) =>
        !path.StartsWith($"{CretoKeys.Circuits}.fallback.", StringComparison.Ordinal)
        && Reloadable.Any(prefix => path.StartsWith(prefix, StringComparison.Ordinal));

    private static IEnumerable<SettingChange> OfPeer(PeerId peer, CretoSettings before, CretoSettings after)
    {
        var path = $"{PeersKey}.{HoconText.Segment(peer.Value)}";
        if (!before.Peers.TryGetValue(peer, out var old))
            return [new(path, None, Shown(after.Peers[peer]), IsReadAtStart: false)];
        if (!after.Peers.TryGetValue(peer, out var now))
            return [new(path, Shown(old), None, IsReadAtStart: false)];
        // Skip the keys that the peer inherits. A change of the common settings is reported once, not for each peer.
        var own = PeerKeys.Own.Where(key =>
            !IsSame(key, PeerDraft.Of(old), PeerDraft.Of(before.Default))
            || !IsSame(key, PeerDraft.Of(now), PeerDraft.Of(after.Default)));
        // Changing whether a peer has a session, or removing its address, needs a restart, because messages may be
        // waiting for the peer.
        return Changes(own, PeerDraft.Of(old), PeerDraft.Of(now), $"{path}.", key =>
            key.Path == "session" || (key == PeerKeys.Address && now.Address is null));
    }

    private static SettingChange OfMember(PeerId member, QuorumSettings before, QuorumSettings after) => new(
        $"{CretoKeys.Root}.{MembersReader.PathOf(member.Value)}",
        before.Members.TryGetValue(member, out var old) ? QuorumKeys.Weight.Write(old) : None,
        after.Members.TryGetValue(member, out var now) ? QuorumKeys.Weight.Write(now) : None,
        IsReadAtStart: false);

    private static IEnumerable<SettingChange> Changes<TDraft>(
        IEnumerable<SettingKey<TDraft>> keys, TDraft before, TDraft after, string prefix,
        Func<SettingKey<TDraft>, bool> isReadAtStart) =>
        from key in keys
        where !IsSame(key, before, after)
        select new SettingChange(prefix + key.Path, Shown(key, before), Shown(key, after), isReadAtStart(key));

    private static string Shown(PeerSettings peer) =>
        peer.Address is { } address ? HoconText.Value(address) : "{ }";

    private static string Shown<TDraft>(SettingKey<TDraft> key, TDraft draft) =>
        HoconText.Value(key.Write(draft));

    // Values are compared as text, because a list is a new object each time it is read. Secrets are compared by value,
    // because their text is always the mask.
    private static bool IsSame<TDraft>(SettingKey<TDraft> key, TDraft before, TDraft after) => key.IsSecret
        ? Equals(key.ValueOf(before), key.ValueOf(after))
        : key.Write(before) == key.Write(after);

    private static IEnumerable<PeerId> Names<T>(
        ImmutableDictionary<PeerId, T> before, ImmutableDictionary<PeerId, T> after) =>
        before.Keys.Union(after.Keys).OrderBy(name => name.Value, StringComparer.Ordinal);
}
