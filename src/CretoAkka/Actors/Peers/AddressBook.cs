using System.Collections.Concurrent;
using System.Collections.Immutable;
using Akka.Actor;

namespace CretoAkka.Peers;

/// <summary>
/// Maps node addresses to peers. Any thread may read the map, but only one thread at a time may change it.
/// </summary>
internal sealed class AddressBook
{
    private readonly ConcurrentDictionary<PeerId, Address> _addresses = [];
    private readonly ConcurrentDictionary<Address, ImmutableList<PeerId>> _peers = [];

    /// <summary>Sets the address of a peer.</summary>
    /// <param name="peer">The peer.</param>
    /// <param name="path">The full path of the actor that receives the peer's messages.</param>
    public void Put(PeerId peer, string path)
    {
        Remove(peer);
        var address = _addresses[peer] = Transports.RemoteTransport.Parse(path).Address;
        _peers[address] = At(address).Add(peer);
    }

    /// <summary>Removes a peer.</summary>
    public void Remove(PeerId peer)
    {
        if (!_addresses.TryRemove(peer, out var address))
            return;
        if (At(address).Remove(peer) is { IsEmpty: false } others)
            _peers[address] = others;
        else
            _peers.TryRemove(address, out _);
    }

    /// <summary>
    /// Returns the peers that have this address, in the order in which the address was assigned to them.
    /// </summary>
    public ImmutableList<PeerId> At(Address address) => _peers.GetValueOrDefault(address, []);

    /// <summary>Returns the other peers that have the address of a peer.</summary>
    public ImmutableList<PeerId> Beside(PeerId peer) =>
        _addresses.TryGetValue(peer, out var address) && At(address) is { Count: > 1 } all ? all.Remove(peer) : [];
}
