using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Transfer;

namespace CretoAkka.Pbft.Checkpoints;

/// <summary>
/// Keeps our own states and the replicas' votes for checkpoints above the last stable one. Also keeps the states of the
/// last two stable checkpoints, so that a state transfer in progress can finish.
/// </summary>
internal sealed class CheckpointKeeper(ReplicaGroup group)
{
    private readonly SortedDictionary<long, SignedMessage?[]> _votes = [];
    private readonly SortedDictionary<long, StateTree> _own = [];
    private long _before;

    /// <summary>The proof of the last stable checkpoint.</summary>
    public StableProof Stable { get; private set; } = StableProof.Beginning;

    /// <summary>Our own state at a checkpoint; null if we have not reached it or have already discarded it.</summary>
    public StateTree? Own(long sequence) => _own.GetValueOrDefault(sequence);

    /// <summary>Our latest checkpoint state; null if there is none.</summary>
    public StateTree? Last => _own.Count == 0 ? null : _own.Last().Value;

    /// <summary>Whether the state of the last stable checkpoint is a single part.</summary>
    public bool IsSmall => Own(Stable.Sequence)?.IsOnePart ?? true;

    public SignedMessage? VoteOf(int replica, long sequence) => _votes.GetValueOrDefault(sequence)?[replica];

    /// <summary>Records our state after executing a sequence number.</summary>
    public void Took(long sequence, StateTree state) => _own[sequence] = state;

    /// <summary>Counts a vote. Returns the proof if a quorum now agrees, otherwise null.</summary>
    public StableProof? Count(int replica, SignedMessage signed, Checkpoint vote)
    {
        if (!_votes.TryGetValue(vote.Sequence, out var votes))
            _votes[vote.Sequence] = votes = new SignedMessage?[group.Size];
        votes[replica] ??= signed;

        var vouchers = new List<Voucher>(group.Quorum);
        for (var i = 0; i < votes.Length && vouchers.Count < group.Quorum; i++)
            if (votes[i] is { Message: Checkpoint other } counted && other.State == vote.State)
                vouchers.Add(new((byte)i, counted.Signature));
        return vouchers.Count == group.Quorum ? new(vote.Sequence, vote.State, [.. vouchers]) : null;
    }

    /// <summary>A replica's CHECKPOINTs in a range of sequence numbers.</summary>
    public IEnumerable<SignedMessage> VotesOf(int replica, long above, long upTo) => _votes
        .Where(votes => votes.Key > above && votes.Key <= upTo)
        .Select(votes => votes.Value[replica]).OfType<SignedMessage>();

    /// <summary>
    /// Marks a checkpoint as stable; <see cref="Own"/> must hold its state. Discards the votes up to it, and all older
    /// states except that of the previous stable checkpoint.
    /// </summary>
    public void Stabilize(StableProof proof)
    {
        _before = Stable.Sequence;
        Stable = proof;
        foreach (var sequence in _votes.Keys.Where(n => n <= proof.Sequence).ToList())
            _votes.Remove(sequence);
        foreach (var sequence in _own.Keys.Where(n => n < _before).ToList())
            _own.Remove(sequence);
        foreach (var sequence in _own.Keys.Where(n => n > _before && n < proof.Sequence).ToList())
            _own.Remove(sequence);
    }

    /// <summary>Finds a part of one of our states by its digest.</summary>
    public Bytes? FindPart(Digest digest) =>
        _own.Values.Select(state => state.Find(digest)).FirstOrDefault(part => part is not null);

    /// <summary>Installs a state at a sequence number, and discards our own states from there on.</summary>
    public void Restart(long sequence, StateTree state)
    {
        foreach (var own in _own.Keys.Where(n => n >= sequence).ToList())
            _own.Remove(own);
        _own[sequence] = state;
    }
}
