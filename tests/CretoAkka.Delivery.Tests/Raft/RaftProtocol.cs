namespace CretoAkka.Delivery.Tests.Raft;

/// <summary>The messages of the Raft. A position in the log is given as the number of entries before it.</summary>
public static class RaftProtocol
{
    public interface IMessage
    {
        string From { get; }

        long Term { get; }
    }

    /// <summary>A message that needs a reply. It has its sender's address, which the receiver's log may lack.</summary>
    public interface IRequest : IMessage
    {
        string Address { get; }
    }

    public sealed record Member(string Name, string Address, bool IsVoter);

    /// <summary>A write, or a new configuration if it has members.</summary>
    public sealed record Entry(long Term, Member[]? Members = null);

    public sealed record RequestVote(
        string From, string Address, long Term, bool IsPreVote, int Length, long LastTerm) : IRequest;

    public sealed record Vote(string From, long Term, bool IsPreVote, bool IsGranted) : IMessage;

    public sealed record Append(
        string From, string Address, long Term, int Start, long TermBefore, Entry[] Entries, int Committed) : IRequest;

    public sealed record AppendReply(string From, long Term, bool IsAccepted, int Next) : IMessage;

    /// <summary>Makes the leader's successor start an election at once, without a pre-vote.</summary>
    public sealed record TimeoutNow(string From, long Term) : IMessage;

    // The rest are local messages.

    internal sealed record Tick;

    internal sealed record Reconfigure(Member[] Members);

    internal sealed record TransferTo(string Successor);
}
