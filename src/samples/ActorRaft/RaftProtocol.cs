using Akka.Actor;

namespace ActorRaft;

/// <summary>The messages of <see cref="Raft"/>. The first entry of a log has the index 1.</summary>
public static class RaftProtocol
{
    // Between members.

    /// <summary>Asks whether the sender could win the election that would follow its present term.</summary>
    public sealed record RequestPreVote(long Term, int LastIndex, long LastTerm);

    public sealed record PreVoteGranted(long Term);

    public sealed record RequestVote(long Term, int LastIndex, long LastTerm);

    public sealed record VoteGranted(long Term);

    /// <summary>Entries that follow the one at <paramref name="After"/>. Without entries, it is a heartbeat.</summary>
    public sealed record Append(long Term, int After, long AfterTerm, Entry[] Entries, int CommitIndex);

    /// <summary>The follower's log equals the leader's up to <paramref name="MatchIndex"/>.</summary>
    public sealed record AppendReply(long Term, bool IsAccepted, int MatchIndex);

    /// <summary>An entry of the log. Each leader begins its term with an entry that has no value.</summary>
    public sealed record Entry(long Term, string? Value);

    // Between a client and any member.

    public sealed record Write(string Value);

    public sealed record Committed(int Index, string Value);

    /// <summary>There is no leader, or it has changed. The write may still be committed.</summary>
    public sealed record NoLeader;

    public sealed record GetLog;

    public sealed record LogContents(Entry[] Entries, int CommitIndex);

    // Within one node. The interface keeps peers from sending these.

    public sealed record Start(IActorRef[] Peers) : INoSerializationVerificationNeeded;

    /// <summary>The leader has failed: stand after a delay, unless this node first votes or hears a leader.</summary>
    /// <remarks>With <c>IgnoresLeader</c>, the leader of this term is not heard for an election timeout.</remarks>
    public sealed record StandAfter(TimeSpan Delay, long Term, bool IgnoresLeader = false)
        : INoSerializationVerificationNeeded;

    /// <summary>Published on the event stream when this node stands for election.</summary>
    public sealed record ElectionStarted(long Term) : INoSerializationVerificationNeeded;

    /// <summary>Published on the event stream when this node learns who leads a term.</summary>
    public sealed record LeaderChanged(IActorRef Leader, long Term) : INoSerializationVerificationNeeded;
}
