using CretoAkka.Pbft.Checkpoints;
using CretoAkka.Pbft.Durability;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Store;
using CretoAkka.Pbft.Tests.Support;

namespace CretoAkka.Pbft.Tests.Durability;

/// <summary>The storage format matches the first release, so every later version reads its data.</summary>
public class StoredFormatTests
{
    private static readonly SignedMessage Request =
        SignedMessage.Sign(new Request("client-1", 7, Operations.Put("a", "1")), new FastSigner("client-1"));

    private static readonly Batch Batch = new([Request]);

    [Theory]
    [InlineData(RecordKind.Accepted, "7e5f7ad7d8e8e9a00f1018995f56b4e4")]
    [InlineData(RecordKind.Prepared, "89e5593f332285692c306f059953aefa")]
    [InlineData(RecordKind.View, "a2a97b2644090b32b53f124807ee3fd2")]
    [InlineData(RecordKind.Checkpoint, "ce814d78e58c6ed8e9ec80030860be7c")]
    [InlineData(RecordKind.Recovery, "7adad23172bd9288f1c6850b094ce59f")]
    public void A_record_has_the_bytes_of_the_first_release(RecordKind kind, string digest) =>
        Assert.StartsWith(digest, $"{Digest.Of(RecordOf(kind).Content.Span)}", StringComparison.Ordinal);

    private static DurableRecord RecordOf(RecordKind kind) => kind switch
    {
        RecordKind.Accepted =>
            RecordCodec.Accepted(3, 5, Batch, Sign(new PrePrepare("node-1", 3, 5, Batch.Digest, Batch))),
        RecordKind.Prepared => RecordCodec.Prepared(new(3, 5, Batch.Digest, Vouchers), Batch),
        RecordKind.View => RecordCodec.View(null, [Sign(new ViewChange("node-1", 4, StableProof.Beginning, []))]),
        RecordKind.Checkpoint => RecordCodec.Checkpoint(new(64, Batch.Digest, Vouchers), State()),
        _ => RecordCodec.Recovery(recovering: true, 128),
    };

    private static ValueList<Voucher> Vouchers => [new(0, Bytes.Of([1, 2])), new(2, Bytes.Of([3]))];

    private static Bytes State()
    {
        var state = new ReplicatedState(new KeyValueStore());
        state.Ordered(Batch.Digest);
        Assert.True(state.TryExecute((Request)Request.Message, out _));
        return state.Snapshot();
    }

    private static SignedMessage Sign(ProtocolMessage message) =>
        SignedMessage.Sign(message, new FastSigner(message.Sender));
}
