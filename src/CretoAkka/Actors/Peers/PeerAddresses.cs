using Akka.Actor;
using CretoAkka.Gates;
using CretoAkka.Sessions;
using CretoAkka.Transports;
using CretoAkka.Wire;

namespace CretoAkka.Peers;

/// <summary>Sets where the messages of each peer go: to an address, an actor or a connection. Thread-safe.</summary>
internal sealed class PeerAddresses(PeerTable peers)
{
    /// <inheritdoc cref="PeerCircuits.AddPeer(PeerId, string)"/>
    public void Add(PeerId peer, string address) =>
        SetAddress(peer, address).ChangeRole(role => role with { AddedAddress = address });

    /// <inheritdoc cref="PeerCircuits.AddPeer(PeerId, IActorRef)"/>
    public void Add(PeerId peer, IActorRef target, bool onlyReportsCount)
    {
        ArgumentNullException.ThrowIfNull(target);
        var gate = peers.Hold(peer, static settings => settings with { Session = false });
        Connect(gate, before => before switch
        {
            null => new LocalTransport(target, onlyReportsCount),
            LocalTransport known => known.Use(target, onlyReportsCount),
            _ => throw new ArgumentException(
                $"Peer '{peer}' has connections of the application: remove it first.", nameof(peer)),
        });
    }

    /// <inheritdoc cref="PeerCircuits.UpdatePeer"/>
    public void Update(PeerId peer, string address)
    {
        ArgumentNullException.ThrowIfNull(address);
        var known = peers.Known(peer).Peer;
        if (known.Address == address)
            known.Actor.Tell(new ChannelProtocol.AddressChanged(address, known.HasSession), ActorRefs.NoSender);
        else
            known = SetAddress(peer, address);
        // An update alone does not take a peer over from the settings.
        known.ChangeRole(role => role.AddedAddress is null ? role : role with { AddedAddress = address });
    }

    /// <summary>Moves a peer to an address. Returns false if the peer was removed or has its own transport.</summary>
    /// <exception cref="ArgumentException">The address is not an absolute actor path.</exception>
    public bool TryMove(Peer peer, string address)
    {
        RemoteTransport.Parse(address);
        using (peers.HoldStill())
        {
            if (peers.Find(peer.Id) is not { } gate || gate.Peer != peer || peer.OwnTransport is not null)
                return false;
            peers.Move(gate, address);
            return true;
        }
    }

    /// <summary>Changes the transport that the application gave a peer.</summary>
    /// <param name="gate">The gate of the peer.</param>
    /// <param name="change">
    /// Receives the current transport, or null if the peer has none, and returns the new transport.
    /// </param>
    /// <exception cref="ArgumentException">The peer has an address, or another kind of transport.</exception>
    public void Connect(CircuitGate gate, Func<IPeerTransport?, IPeerTransport> change)
    {
        using (peers.HoldStill())
        {
            if (gate.Peer.Address is { } address)
                throw new ArgumentException(
                    $"Peer '{gate.Peer.Id}' has an address, {Printable.Line(address)}: remove the peer first.",
                    nameof(gate));
            gate.Peer.OwnTransport = change(gate.Peer.OwnTransport);
            gate.Peer.Actor.Tell(new ChannelProtocol.ConnectionChanged());
        }
    }

    private Peer SetAddress(PeerId peer, string address)
    {
        ArgumentNullException.ThrowIfNull(address);
        RemoteTransport.Parse(address);
        var gate = peers.Hold(peer, settings => settings with { Address = address });
        if (gate.Peer.OwnTransport is { } own)
            throw new ArgumentException(
                own is LocalTransport
                    ? $"Peer '{peer}' is an actor of this node: remove it first."
                    : $"Peer '{peer}' has connections of the application: remove it first.",
                nameof(peer));
        peers.Move(gate, address);
        return gate.Peer;
    }
}
