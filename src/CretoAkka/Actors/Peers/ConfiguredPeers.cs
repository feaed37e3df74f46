using System.Collections.Immutable;
using CretoAkka.Configuration;

namespace CretoAkka.Peers;

/// <summary>The peers that the settings list, except for those that the application has removed. Immutable.</summary>
/// <param name="Settings">The settings of the node.</param>
/// <param name="Self">The name of this node.</param>
internal sealed record ConfiguredPeers(CretoSettings Settings, string Self)
{
    // Removed in code, but still in the settings.
    private ImmutableHashSet<PeerId> Removed { get; init; } = [];

    public bool Contains(PeerId peer) => Settings.Peers.ContainsKey(peer) && !Removed.Contains(peer);

    public bool IsRemoved(PeerId peer) => Removed.Contains(peer);

    public bool IsSelf(PeerId peer) => peer.Value == Self;

    /// <summary>Returns the settings with which a peer is added.</summary>
    /// <remarks>
    /// This node gets no address, although one file for all nodes lists it: it sends no messages to itself unless the
    /// application asks for that. A removed peer must not regain its address if it is added again on first use.
    /// </remarks>
    public PeerSettings SettingsOf(PeerId peer) =>
        IsSelf(peer) || IsRemoved(peer) ? Settings.For(peer) with { Address = null } : Settings.For(peer);

    public ConfiguredPeers Remove(PeerId peer) => Contains(peer) ? this with { Removed = Removed.Add(peer) } : this;

    public ConfiguredPeers Restore(PeerId peer) => this with { Removed = Removed.Remove(peer) };

    /// <summary>Replaces the settings. A removed peer stays removed while they list it with the same address.</summary>
    public ConfiguredPeers With(CretoSettings next) => this with
    {
        Settings = next,
        Removed =
        [
            .. Removed.Where(
                peer => next.Peers.TryGetValue(peer, out var own) && own.Address == Settings.For(peer).Address),
        ],
    };
}
