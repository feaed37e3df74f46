using System.Globalization;
using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Signing;

namespace CretoAkka.Pbft.Tests.Messages;

/// <summary>
/// The largest messages that a replica sends: every name, signature and field is as long as it may be.
/// </summary>
internal static class LargestMessages
{
    private static readonly LongSigner Signer = new(NameOf(0));
    private static readonly Digest Any = Digest.Of([1]);
    private static readonly SignedMessage Request = Sign(RequestOf(MessageLimits.Operation));
    private static readonly Batch Batch = FullBatch();

    /// <summary>Returns the largest messages of a kind: several, if the size determines the message class.</summary>
    public static IReadOnlyList<SignedMessage> Of(MessageKind kind) => kind switch
    {
        MessageKind.Request => [Request],
        MessageKind.PrePrepare => [Sign(new PrePrepare(Signer.Id, 1, 1, Any, Batch))],
        MessageKind.Prepare => [Sign(new Prepare(Signer.Id, 1, 1, Any))],
        MessageKind.Commit => [Sign(new Commit(Signer.Id, 1, 1, Any))],
        MessageKind.Reply => [Sign(new Reply(Signer.Id, 1, NameOf(1), 1, Block(MessageLimits.Result)))],
        MessageKind.Status => [Sign(new Status(Signer.Id, 1, true, 0, 0, Progress()))],
        MessageKind.Fetch => [Sign(new Fetch(Signer.Id, 1, 2))],
        MessageKind.Committed =>
            [Sign(new Committed(Signer.Id, new(1, 1, Batch, Vouchers(MessageLimits.Replicas))))],
        MessageKind.Checkpoint => [Sign(new Checkpoint(Signer.Id, 1, Any))],
        MessageKind.Stable => [Sign(new Stable(Signer.Id, 1, Proof(MessageLimits.Replicas)))],
        MessageKind.Recover => [Sign(new Recover(Signer.Id, 1))],
        MessageKind.Complaint => [Sign(new Complaint(Signer.Id, 1))],
        MessageKind.ViewChange => [LargestViewChange()],
        MessageKind.NewView => [Sign(new NewView(Signer.Id, 1, Votes()))],
        MessageKind.FetchByDigest =>
            [Sign(new FetchByDigest(Signer.Id, [.. Enumerable.Repeat(Any, MessageLimits.Digests)]))],
        MessageKind.FetchedBatch => [Sign(new FetchedBatch(Signer.Id, Batch))],
        MessageKind.StateChunk => [Sign(new StateChunk(Signer.Id, Block(MessageLimits.Chunk)))],
        _ => throw new NotSupportedException($"Say here how large a {kind} can be."),
    };

    private static string NameOf(int replica) => replica.ToString($"D{MessageLimits.Id}", CultureInfo.InvariantCulture);

    private static Bytes Block(int length) => Bytes.Of(new byte[length]);

    private static Request RequestOf(int operation) => new(Signer.Id, 1, Block(operation));

    // The second request exactly fills the rest of the batch.
    private static Batch FullBatch()
    {
        var around = Request.Encoded.Length - MessageLimits.Operation;
        var left = MessageLimits.BatchBytes - Request.Encoded.Length - around;
        return new([Request, Sign(RequestOf(left))]);
    }

    private static Bytes Progress() =>
        Bytes.Of([.. Enumerable.Repeat((byte)SlotProgress.Committed, MessageLimits.StatusSlots)]);

    private static ValueList<Voucher> Vouchers(int count) =>
        [.. Enumerable.Range(0, count).Select(i => new Voucher((byte)i, Block(MessageLimits.Signature)))];

    private static StableProof Proof(int vouchers, long sequence = 1) => new(sequence, Any, Vouchers(vouchers));

    private static ValueList<NewViewVote> Votes() =>
        [.. Enumerable.Range(0, MessageLimits.Replicas).Select(i => new NewViewVote((byte)i, Any))];

    // A larger group has a smaller window, so the largest group does not have the largest VIEW-CHANGE.
    private static SignedMessage LargestViewChange() => Enumerable
        .Range(ReplicaGroup.Least, MessageLimits.Replicas - ReplicaGroup.Least + 1)
        .Select(size => ViewChangeIn(new([.. Enumerable.Range(0, size).Select(NameOf)])))
        .MaxBy(change => change.Encoded.Length)!;

    private static SignedMessage ViewChangeIn(ReplicaGroup group)
    {
        var widest = ReplicaSettings.Default with { Window = MessageLimits.StatusSlots };
        var window = new Watermarks(group, widest).Window;
        return Sign(new ViewChange(Signer.Id, 2, Proof(group.Quorum), [.. Enumerable.Range(2, window)
            .Select(sequence => new PreparedProof(1, sequence, Any, Vouchers(group.Quorum - 1)))]));
    }

    private static SignedMessage Sign(ProtocolMessage message) => SignedMessage.Sign(message, Signer);

    private sealed class LongSigner(string id) : ISigner
    {
        public string Id => id;

        public byte[] Sign(ReadOnlySpan<byte> message) => new byte[MessageLimits.Signature];
    }
}
