using CretoAkka.Testing;

namespace CretoAkka.Experiments.Detection;

/// <summary>
/// One direction of a TCP connection in virtual time. Frames keep their order, and wait for bandwidth and for stalls.
/// An empty frame is a heartbeat. Thread-safe.
/// </summary>
internal sealed class ModelledLink(VirtualNetwork network, Situation situation, Random random) : IPeerConnection
{
    private const int HeaderBytes = 60;

    // A lost packet is resent after one round trip plus MinRetransmissionTimeout. Each further loss doubles the wait.
    private const double RepeatedLoss = 0.25;
    private const int MaxRetransmissions = 3;
    private static readonly TimeSpan MinRetransmissionTimeout = TimeSpan.FromMilliseconds(200);

    private readonly Lock _lock = new();
    private readonly Queue<(TimeSpan At, ReadOnlyMemory<byte> Frame)> _inTransit = [];
    private TimeSpan _freeAt;
    private TimeSpan? _nextStall;
    private TimeSpan _stalledUntil;

    /// <summary>Whether all frames are dropped.</summary>
    public bool IsDead { get; set; }

    public bool IsCloseRequested { get; private set; }

    public void Send(ReadOnlyMemory<byte> frame)
    {
        lock (_lock)
        {
            var now = network.Now;
            var roundTrip = situation.Detour is var (longer, every) && now.Ticks % every.Ticks >= every.Ticks / 2
                ? longer
                : situation.RoundTrip;
            _freeAt = (_freeAt > now ? _freeAt : now)
                + TimeSpan.FromSeconds((frame.Length + HeaderBytes) / situation.BytesPerSecond);
            _inTransit.Enqueue((_freeAt + (roundTrip / 2), frame));
        }
    }

    public void RequestClose() => IsCloseRequested = true;

    /// <summary>Returns the next frame that has arrived, to the nearest step; null if there is none.</summary>
    public ReadOnlyMemory<byte>? Receive(TimeSpan step)
    {
        lock (_lock)
        {
            var now = network.Now;
            if (situation.MeanTimeBetweenStalls is { } mean && (_nextStall is null || now >= _nextStall))
                Stall(mean, now);
            if (IsDead)
                _inTransit.Clear();
            if (now < _stalledUntil || !_inTransit.TryPeek(out var next) || next.At >= now + (step / 2))
                return null;
            return _inTransit.Dequeue().Frame;
        }
    }

    private void Stall(TimeSpan mean, TimeSpan now)
    {
        var losses = 1;
        while (losses < MaxRetransmissions && random.NextDouble() < RepeatedLoss)
            losses++;
        if (_nextStall is not null)
            _stalledUntil = now + ((situation.RoundTrip + MinRetransmissionTimeout) * ((1 << losses) - 1));
        _nextStall = now + (mean * -Math.Log(1 - random.NextDouble()));
    }
}
