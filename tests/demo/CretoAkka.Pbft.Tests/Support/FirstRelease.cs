using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Replication;
using CretoAkka.Pbft.Signing;

namespace CretoAkka.Pbft.Tests.Support;

/// <summary>
/// What makes a replica look like one of the first release to the others: it knows no halves of a part, its links
/// refuse a larger part than these bytes without a word, and it keeps nothing of places up to its stable checkpoint.
/// </summary>
internal static class FirstRelease
{
    private const int LargestBulkMessage = 16 * 1024;
    private const MessageKind LastKind = MessageKind.StateChunk;

    /// <summary>What it reads of a message; null: nothing.</summary>
    public static ReadOnlyMemory<byte>? Reads(ReadOnlyMemory<byte> frame, Func<string, ISigner> signerOf)
    {
        Assert.True(SignedMessage.TryDecode(frame.Span, out var message, out _));
        return message.Message.Kind > LastKind ? null
            : WithoutHalves(message, signerOf) is { } asked ? asked.Encoded.Span.ToArray()
            : frame;
    }

    /// <summary>What it says of what a replica wants; null: nothing.</summary>
    /// <param name="output">What the replica wants.</param>
    /// <param name="stable">Its last stable checkpoint.</param>
    /// <param name="signerOf">Who signs for a replica.</param>
    public static ReplicaOutput? Says(ReplicaOutput output, long stable, Func<string, ISigner> signerOf) =>
        output switch
        {
            ReplicaOutput.SendTo { Message.Message: Committed answer } when answer.Slot.Sequence <= stable => null,
            ReplicaOutput.SendTo { Message: { Message: StateChunk } part }
                when part.Encoded.Length >= LargestBulkMessage => null,
            ReplicaOutput.SendTo send when WithoutHalves(send.Message, signerOf) is { } asked =>
                send with { Message = asked },
            _ => output,
        };

    private static SignedMessage? WithoutHalves(SignedMessage message, Func<string, ISigner> signerOf) =>
        message.Message is FetchByDigest { TakesHalves: true } fetch
            ? SignedMessage.Sign(fetch with { TakesHalves = false }, signerOf(fetch.Sender))
            : null;
}
