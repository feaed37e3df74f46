using Akka.Actor;
using CretoAkka.Configuration;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Peers;

/// <summary>
/// Commands that add, change and remove peers, and their replies. Send the commands to
/// <see cref="PeerCircuits.Supervisor"/>. Each command works like the <see cref="PeerCircuits"/> method of the same
/// name. If a command is refused, the reply is <see cref="PeerRefused"/>. All messages are immutable.
/// </summary>
public static class PeerProtocol
{
    /// <summary>A command that the supervisor handles itself.</summary>
    public interface IPeerCommand : IPossiblyHarmful, INoSerializationVerificationNeeded
    {
        /// <summary>The peer that the command is about.</summary>
        PeerId Peer { get; }
    }

    /// <summary>Adds a peer, or changes the address of a known one. The reply is <see cref="PeerAdded"/>.</summary>
    /// <param name="Peer">The peer.</param>
    /// <param name="Address">
    /// The full path of the actor that receives the peer's messages. Null for a peer that is used only for calls.
    /// </param>
    public sealed record AddPeer(PeerId Peer, string? Address = null) : IPeerCommand;

    /// <summary>Changes the address of a known peer. The reply is <see cref="PeerUpdated"/>.</summary>
    public sealed record UpdatePeer(PeerId Peer, string Address) : IPeerCommand;

    /// <summary>Changes the settings of a peer's circuit. The reply is <see cref="SettingsUpdated"/>.</summary>
    public sealed record UpdateSettings(PeerId Peer, PeerSettings Settings) : IPeerCommand;

    /// <summary>Removes a peer. The reply is <see cref="PeerRemoved"/>.</summary>
    public sealed record RemovePeer(PeerId Peer) : IPeerCommand;

    /// <summary>The peer was added, or was known already.</summary>
    public sealed record PeerAdded(PeerId Peer) : IReply;

    /// <summary>The reply to <c>UpdatePeer</c>: the peer's address was changed.</summary>
    public sealed record PeerUpdated(PeerId Peer) : IReply;

    /// <summary>The reply to <c>UpdateSettings</c>: the new settings are in effect.</summary>
    /// <param name="Peer">The peer.</param>
    /// <param name="IsChanged">Whether the new settings differ from the previous settings.</param>
    public sealed record SettingsUpdated(PeerId Peer, bool IsChanged) : IReply;

    /// <summary>The peer was removed.</summary>
    public sealed record PeerRemoved(PeerId Peer) : IReply;

    /// <summary>The command was refused. Nothing changed.</summary>
    /// <param name="Peer">The peer.</param>
    /// <param name="Reason">Why the command was refused, as a sentence.</param>
    public sealed record PeerRefused(PeerId Peer, string Reason) : IReply;
}
