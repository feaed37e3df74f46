using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Replication;
using CretoAkka.Simulation.Engine;

namespace CretoAkka.Simulation.Tests.Groups;

/// <summary>
/// Makes a replica look like one of the first release to the others: it knows no halves of a part, its links silently
/// refuse a part of 16 KiB or more, and it keeps no certificates up to its stable checkpoint.
/// </summary>
internal static class FirstRelease
{
    private const int LargestBulkMessage = 16 * 1024;
    private const MessageKind LastKind = MessageKind.StateChunk;

    public static IReadOnlyList<ReplicaOutput> Step(Replica replica, ReplicaInput input, TimeSpan now)
    {
        if (input is ReplicaInput.Receive { Message: var received })
        {
            if (received.Message.Kind > LastKind)
                return [];
            input = new ReplicaInput.Receive(WithoutHalves(received));
        }
        return [.. replica.Step(input, now)
            .Select(output => Translate(output, replica.StableCheckpoint))
            .OfType<ReplicaOutput>()];
    }

    private static ReplicaOutput? Translate(ReplicaOutput output, long stable) => output switch
    {
        ReplicaOutput.SendTo { Message.Message: Committed answer } when answer.Slot.Sequence <= stable => null,
        ReplicaOutput.SendTo { Message: { Message: StateChunk, Encoded.Length: >= LargestBulkMessage } } => null,
        ReplicaOutput.SendTo send => send with { Message = WithoutHalves(send.Message) },
        _ => output,
    };

    private static SignedMessage WithoutHalves(SignedMessage message) =>
        message.Message is FetchByDigest { TakesHalves: true } fetch
            ? SignedMessage.Sign(fetch with { TakesHalves = false }, new FastSigner(fetch.Sender))
            : message;
}
