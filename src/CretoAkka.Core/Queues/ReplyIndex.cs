namespace CretoAkka.Core.Queues;

/// <summary>The replies among the waiting messages of one class, in their sending order. Not thread-safe.</summary>
internal sealed class ReplyIndex<TItem>
{
    private readonly SortedChain<Pending<TItem>> _toAsks = new();
    private readonly SortedChain<Pending<TItem>> _toActors = new();

    public Pending<TItem>? FirstToAsk => _toAsks.First?.Value;

    public Pending<TItem>? FirstToActor => _toActors.First?.Value;

    public void Add(Pending<TItem> reply) =>
        ChainOf(reply).Add(reply.InReplies ??= new(reply), new Rank(reply.Position, reply.Sequence));

    public void Remove(Pending<TItem> reply) => ChainOf(reply).Remove(reply.InReplies!);

    private SortedChain<Pending<TItem>> ChainOf(Pending<TItem> reply) =>
        reply.Reply == ReplyKind.ToAsk ? _toAsks : _toActors;
}
