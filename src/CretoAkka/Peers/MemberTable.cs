using CretoAkka.Core.Quorums;
using CretoAkka.Gates;
using CretoAkka.Sessions.Detours;

namespace CretoAkka.Peers;

/// <summary>Shows the peers and the members to the carriers of detours, which are created before both.</summary>
internal sealed class MemberTable(Func<PeerTable> peers, Func<SharedBudget> budget) : IMemberTable
{
    public Membership? Membership => budget().Now.Membership;

    public bool IsProvenFaulty(string peer) => budget().Charges.Contains(peer);

    public CircuitGate? Find(PeerId peer) => peers().Find(peer);
}
