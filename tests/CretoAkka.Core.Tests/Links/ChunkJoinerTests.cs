using CretoAkka.Core.Links.Inbound;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;
using CretoAkka.Core.Streams;

namespace CretoAkka.Core.Tests.Links;

/// <summary>The node has memory for one large message, whose first chunk has arrived.</summary>
public sealed class ChunkJoinerTests : IChunkChecks<LinkPeer.Part>
{
    private const int Total = 1 << 20;

    private readonly ReassemblyBudget _budget = new(Total, TimeSpan.FromSeconds(30));
    private readonly ChunkJoiner<LinkPeer.Part> _joiner;
    private readonly List<long> _misfits = [];

    public ChunkJoinerTests()
    {
        _joiner = new(MessageClass.Normal, _budget);
        Add(_joiner, number: 1, offset: 0);
    }

    private bool HasMemory => _budget.TryBegin(new(), Total, TimeSpan.Zero) is not null;

    [Fact]
    public void The_message_keeps_its_memory_while_its_next_chunk_can_come()
    {
        _joiner.ReleaseIfPassed(received: 1);

        Assert.Equal((false, ReplyKind.ToAsk), (HasMemory, _joiner.Reply));
    }

    [Fact]
    public void A_message_whose_next_chunk_was_skipped_frees_its_memory()
    {
        _joiner.ReleaseIfPassed(received: 2);

        Assert.Equal((true, ReplyKind.None), (HasMemory, _joiner.Reply));
    }

    [Fact]
    public void Sessions_that_end_free_their_memory_and_their_places_in_the_line_for_it()
    {
        var other = new ChunkJoiner<LinkPeer.Part>(MessageClass.Normal, _budget);
        Assert.Equal(Deferral.NoRoom, Add(other, number: 1, offset: 0).Deferral);

        other.Close();
        _joiner.Close();

        Assert.True(HasMemory);
    }

    [Theory]
    [InlineData(11, 10)]
    [InlineData(10, Total - 9)]
    public void A_chunk_that_does_not_fit_is_refused_and_frees_the_memory(int offset, int length)
    {
        Assert.Equal(DeliveryStatus.Unreadable, Add(_joiner, number: 2, offset, length).Status);

        Assert.Equal((1, true), (Assert.Single(_misfits), HasMemory));
    }

    ReplyKind IChunkChecks<LinkPeer.Part>.ReplyKindOf(in LinkPeer.Part first) => ReplyKind.ToAsk;

    bool IChunkChecks<LinkPeer.Part>.AcceptsSize(in LinkPeer.Part first, int total) => true;

    void IChunkChecks<LinkPeer.Part>.ReportMisfit(in LinkPeer.Part first) => _misfits.Add(first.Number);

    bool IChunkChecks<LinkPeer.Part>.WaitsForMemory(in LinkPeer.Part first, MessageClass of, TimeSpan timeout) => true;

    private Joined<LinkPeer.Part> Add(ChunkJoiner<LinkPeer.Part> joiner, long number, int offset, int length = 10) =>
        joiner.Add(new(number, null!, length) { Data = new byte[length] }, new(offset, length, Total), this, default);
}
