using CretoAkka.Configuration;

namespace CretoAkka.Peers;

/// <summary>Decides what new settings mean for the peers of a node. Pure.</summary>
internal static class ReloadPlan
{
    /// <summary>Returns the changes, in the order in which to apply them.</summary>
    /// <param name="before">The peers of the old settings.</param>
    /// <param name="after">The peers of the new settings.</param>
    /// <param name="peers">The peers that the node has now, sorted by name.</param>
    public static IReadOnlyList<PeerChange> For(
        ConfiguredPeers before, ConfiguredPeers after, IReadOnlyList<PresentPeer> peers)
    {
        var isRemoved = peers.ToLookup(
            peer => IsDropped(peer, after) && before.SettingsOf(peer.Id).Address is not null
                && peer is { Role.AddedAddress: null, HasOwnTransport: false });
        return
        [
            .. isRemoved[true].Select(peer => new PeerChange.Remove(peer.Id)),
            .. isRemoved[false].SelectMany(peer => Update(peer, before, after)),
            .. after.Settings.SortedPeers
                .Where(after.Contains)
                .Where(peer => !after.IsSelf(peer) || after.Settings.For(peer).Address is null)
                .Select(peer => new PeerChange.Add(peer)),
        ];
    }

    private static bool IsDropped(PresentPeer peer, ConfiguredPeers after) =>
        peer.Role.IsListed && !after.Contains(peer.Id);

    private static IEnumerable<PeerChange> Update(PresentPeer peer, ConfiguredPeers before, ConfiguredPeers after)
    {
        var section = after.SettingsOf(peer.Id);
        var next = section with { Address = peer.Settings.Address, Session = peer.Settings.Session };
        var newAddress = section.Address == before.Settings.For(peer.Id).Address ? null
            : IsDropped(peer, after) ? peer.Role.AddedAddress
            : section.Address;
        if (newAddress is not null && peer.HasOwnTransport)
        {
            yield return new PeerChange.IgnoreAddress(peer.Id);
        }
        else if (newAddress is not null)
        {
            next = next with { Address = newAddress };
            yield return new PeerChange.Move(peer.Id, newAddress);
        }
        if (!peer.Role.HasOwnSettings)
            yield return new PeerChange.Apply(peer.Id, next);
        if (IsDropped(peer, after))
            yield return new PeerChange.Release(peer.Id);
    }
}

/// <summary>What a reload needs to know of a peer that the node has.</summary>
internal sealed record PresentPeer(PeerId Id, PeerSettings Settings, PeerRole Role)
{
    /// <summary>Whether the application has connected the peer, so that it cannot get an address.</summary>
    public bool HasOwnTransport { get; init; }
}

/// <summary>One step of a reload.</summary>
internal closed record PeerChange(PeerId Peer)
{
    /// <summary>The settings no longer hold a peer. It stays if anything else holds or uses it.</summary>
    public sealed record Release(PeerId Peer) : PeerChange(Peer);

    public sealed record Remove(PeerId Peer) : PeerChange(Peer);

    public sealed record Move(PeerId Peer, string Address) : PeerChange(Peer);

    /// <summary>The settings give an address to a peer that the application has connected.</summary>
    public sealed record IgnoreAddress(PeerId Peer) : PeerChange(Peer);

    public sealed record Apply(PeerId Peer, PeerSettings Settings) : PeerChange(Peer);

    /// <summary>Adds a listed peer. If it was added on first use, it is no longer evicted.</summary>
    public sealed record Add(PeerId Peer) : PeerChange(Peer);
}
