using CretoAkka.Pbft.Messages;

namespace CretoAkka.Pbft.ViewChanges;

/// <summary>
/// The starting checkpoint of a view and the batches that it must propose again, derived from the VIEW-CHANGEs of its
/// NEW-VIEW. Every replica computes the plan itself, so the new primary cannot omit a batch that may have committed.
/// </summary>
internal sealed class NewViewPlan
{
    /// <summary>The empty plan of view 0.</summary>
    public static readonly NewViewPlan First = new(StableProof.Beginning, []);

    private readonly Dictionary<long, Digest> _digests;

    private NewViewPlan(StableProof stable, Dictionary<long, Digest> digests)
    {
        Stable = stable;
        _digests = digests;
        Last = digests.Count == 0 ? stable.Sequence : digests.Keys.Max();
    }

    /// <summary>The highest stable checkpoint in the VIEW-CHANGEs. The view starts after it.</summary>
    public StableProof Stable { get; }

    /// <summary>The last sequence number to propose again, or that of the checkpoint if there is none.</summary>
    public long Last { get; }

    /// <summary>
    /// The digest of the batch required at a sequence number: the batch prepared in the highest view, or the null
    /// request if none was prepared. Returns null outside the plan's range.
    /// </summary>
    public Digest? For(long sequence) =>
        sequence <= Stable.Sequence || sequence > Last ? null
        : _digests.TryGetValue(sequence, out var digest) ? digest
        : Batch.Null.Digest;

    public static NewViewPlan Of(IEnumerable<ViewChange> changes)
    {
        var all = changes.ToList();
        var stable = all.MaxBy(change => change.Stable.Sequence)!.Stable;
        var highest = all.SelectMany(change => change.Prepared)
            .Where(proof => proof.Sequence > stable.Sequence)
            .GroupBy(proof => proof.Sequence)
            .ToDictionary(proofs => proofs.Key, proofs => proofs.MaxBy(proof => proof.View)!.Digest);
        return new(stable, highest);
    }
}

/// <summary>A NEW-VIEW, signed by its primary, whose VIEW-CHANGEs have not all arrived yet.</summary>
internal sealed class NewViewCandidate(SignedMessage signed)
{
    private readonly Dictionary<Digest, SignedMessage> _found = [];

    public SignedMessage Signed { get; } = signed;

    public NewView Message { get; } = (NewView)signed.Message;

    public bool IsComplete => _found.Count == Message.Votes.Count;

    public IReadOnlyList<SignedMessage> Found => [.. Message.Votes.Select(vote => _found[vote.ViewChange])];

    public IEnumerable<Digest> Missing =>
        Message.Votes.Select(vote => vote.ViewChange).Where(digest => !_found.ContainsKey(digest));

    /// <summary>Whether the NEW-VIEW lists this VIEW-CHANGE and it is still missing.</summary>
    public bool Awaits(int replica, ViewChange change, Digest digest) =>
        change.View == Message.View && Message.Votes.Contains(new((byte)replica, digest))
        && !_found.ContainsKey(digest);

    public void Add(Digest digest, SignedMessage change) => _found[digest] = change;
}
