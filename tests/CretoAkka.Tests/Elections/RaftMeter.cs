namespace CretoAkka.Tests.Elections;

/// <summary>Measures how well a group serves its client, from the creation of this object on.</summary>
internal sealed class RaftMeter
{
    private static readonly TimeSpan Interval = Ms(100), Deadline = Ms(600);

    private readonly VirtualRaft _raft;
    private readonly TimeSpan _began;
    private readonly long _bytesBefore;
    private readonly Queue<int> _committed = [];
    private TimeSpan _behind;
    private TimeSpan _nextSample;

    public RaftMeter(VirtualRaft raft)
    {
        (_raft, _began) = (raft, raft.Network.Now);
        _bytesBefore = Bytes;
        raft.OnStep = Sample;
    }

    private TimeSpan Now => _raft.Network.Now;

    private long Bytes => _raft.Links.Values.Sum(link => link.Bytes);

    public RaftOutcome Read()
    {
        var healthy = _raft.Writes.Where(write => write.At < _began).Select(write => write.Took).OfType<TimeSpan>()
            .Order().ToList();
        var writes = _raft.Writes.FindAll(write => write.At >= _began && write.At < Now - Deadline);
        var missed = writes.Count(write => !(write.Took <= Deadline));
        return new(
            Unavailable: (Now - Deadline - _began) * missed / writes.Count,
            _behind,
            Latency: healthy[healthy.Count / 2],
            KilobytesPerSecond: (Bytes - _bytesBefore) / (Now - _began).TotalMilliseconds / _raft.Names.Length,
            _raft.Stalls);
    }

    private void Sample()
    {
        if (Now < _nextSample)
            return;
        _nextSample = Now + Interval;
        _committed.Enqueue(_raft.Commits[^1].Index);
        if (_committed.Count * Interval <= Deadline)
            return;
        var expected = _committed.Dequeue();
        if (_raft.Living.Where(IsHealthy).Any(name => _raft.LogOf(name)?.Entries.Length < expected))
            _behind += Interval;
    }

    private bool IsHealthy(string name) => !_raft.Names.Any(other => _raft.Links[(other, name)].IsStalled);
}

/// <summary>What a group's faults have cost.</summary>
/// <param name="Unavailable">The time in which writes were not committed within 0.6 s.</param>
/// <param name="Behind">The time in which a healthy member lacked an entry that was committed 0.6 s before.</param>
/// <param name="Latency">The median time of a write before the faults.</param>
/// <param name="KilobytesPerSecond">The traffic for each member.</param>
/// <param name="Stalls">How often a member had to catch up.</param>
internal sealed record RaftOutcome(
    TimeSpan Unavailable, TimeSpan Behind, TimeSpan Latency, double KilobytesPerSecond, int Stalls)
{
    /// <summary>Allows for the small losses that the benchmarks' README names.</summary>
    public bool IsClearlyWorseThan(RaftOutcome other)
    {
        // A group that has gone on committing has more to catch up on.
        var gain = other.Unavailable > Unavailable ? other.Unavailable - Unavailable : TimeSpan.Zero;
        return Unavailable > other.Unavailable + Ms(750)
            || Behind - gain > (other.Behind * 1.25) + Ms(500) + (Stalls * Ms(350))
            || Latency > (other.Latency * 1.1) + Ms(2)
            || KilobytesPerSecond > (other.KilobytesPerSecond * 1.25) + 20;
    }

    public override string ToString() => $"unavailable {Unavailable.TotalSeconds:0.0} s, behind "
        + $"{Behind.TotalSeconds:0.0} s, a write {Latency.TotalMilliseconds:0.0} ms, {KilobytesPerSecond:0} kB/s";
}
