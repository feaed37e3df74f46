using CretoAkka.Budget;
using CretoAkka.Core.Peers;
using CretoAkka.Core.Quorums;
using CretoAkka.Gates;

namespace CretoAkka.Peers;

/// <summary>
/// Decides whether <c>max-peers</c> and <c>max-unknown-peers</c> leave room for a peer. Used under the table's lock.
/// </summary>
internal sealed class PeerLimits(
    Func<ConfiguredPeers> configured, Func<int> count, PeerRecords records, SharedBudget budget, NodeClock clock,
    FirstUsePeers firstUse)
{
    private Membership? Membership => budget.Now.Membership;

    /// <summary>Returns whether a peer needs no place in <c>max-unknown-peers</c>, or finds a free one.</summary>
    public bool HasFreePlace(bool isUnknown) => Room(isUnknown).ForUnknown == Vacancy.Free;

    /// <summary>
    /// Returns whether there is room for the messages of a known peer. The name of a service needs the same place as an
    /// unknown name, because a call is no permission to send messages.
    /// </summary>
    public bool HasRoomForInbound(CircuitGate gate, out CircuitGate? evicted) =>
        firstUse.TryVacate(Room(gate.IsService).ForUnknown, mayBeIdle: false, clock.Now, out evicted);

    /// <summary>Returns whether there is room for a new peer, and which peer must leave for it.</summary>
    public bool HasRoom(PeerId peer, PeerRole role, out CircuitGate? evicted)
    {
        var isMember = IsMember(peer);
        var vacancy = Room(role.IsUnknown(isMember)).ForNew(role.IsListed);
        // A client may replace only a peer that is gone, so that made-up names cannot displace working peers.
        return firstUse.TryVacate(vacancy, mayBeIdle: !role.IsClient(isMember), clock.Now, out evicted);
    }

    // A call needs no place in max-unknown-peers, unless it is a late call to a member that has left.
    public PeerRole RoleFor(PeerId peer, PeerUse use) => use switch
    {
        _ when configured().Contains(peer) => PeerRole.Listed,
        PeerUse.Inbound => PeerRole.Heard,
        PeerUse.Handle when Membership is not null && !IsMember(peer) && !IsRemovedMember(peer) =>
            PeerRole.Unused,
        PeerUse.Call or PeerUse.Handle when !IsRemovedMember(peer) => PeerRole.Called,
        _ => PeerRole.Named,
    };

    private bool IsMember(PeerId peer) => Membership?.WeightOf(peer.Value) > 0;

    private bool IsRemovedMember(PeerId peer) =>
        budget.Removed.Contains(peer.Value) && records.Find(peer, clock.Now) is { Role.WasMember: true };

    // Counting the unknown peers takes a scan, so it is done only for a peer that would be one of them.
    private PeerRoom Room(bool isUnknown) => new(
        configured().Settings.MaxPeers - count(),
        isUnknown && Membership is not null
            ? configured().Settings.Quorum.MaxUnknownPeers - firstUse.UnknownCount
            : null);
}
