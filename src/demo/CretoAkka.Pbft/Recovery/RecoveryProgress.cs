using CretoAkka.Pbft.Groups;

namespace CretoAkka.Pbft.Recovery;

/// <summary>
/// Tracks when a replica that lost its log may vote again. Its earlier votes are at most one window above its last
/// stable checkpoint, which is at most one window above the highest checkpoint that any quorum reports. Once a
/// checkpoint two windows above the reported one is stable, the replica can no longer contradict itself.
/// </summary>
internal sealed class RecoveryProgress(ReplicaGroup group, int window, long nonce, long? target)
{
    private readonly long?[] _answers = new long?[group.Size];

    /// <summary>Distinguishes answers to this run from answers to earlier runs.</summary>
    public long Nonce => nonce;

    /// <summary>The checkpoint to wait for; null until a quorum has answered.</summary>
    public long? Target { get; private set; } = target;

    /// <summary>Whether an answer from this replica, with this nonce, is still needed.</summary>
    public bool Awaits(int replica, long answered) =>
        Target is null && answered == nonce && _answers[replica] is null;

    /// <summary>
    /// Records a replica's latest proven stable checkpoint. One answer is not enough, because its sender may be
    /// lagging.
    /// </summary>
    public void Answered(int replica, long stable)
    {
        _answers[replica] ??= stable;
        if (Target is null && _answers.Count(answer => answer is not null) >= group.Quorum)
            Target = _answers.Max() + (2 * window);
    }

    /// <summary>Whether this stable checkpoint covers every slot that the replica may have voted on.</summary>
    public bool IsPast(long stable) => stable >= Target;
}
