namespace CretoAkka.Experiments.Proxies;

/// <summary>One direction between two nodes, over all its connections. Thread-safe.</summary>
/// <param name="seed">The seed for random frame loss.</param>
internal sealed class DirectedLink(int seed)
{
    /// <summary>The default of <see cref="MaxFrames"/>.</summary>
    public const int UsualFrames = 256;

    private readonly Lock _lock = new();
    private readonly Random _random = new(seed);
    private readonly FreezeGate _gate = new();
    private volatile LinkImpairment _condition = LinkImpairment.Perfect;
    private int _held;

    /// <summary>The maximum number of frames in flight. Further frames cause backpressure on the sender.</summary>
    public int MaxFrames { get; init; } = UsualFrames;

    public LinkImpairment Condition
    {
        get => _condition;
        set => _condition = value;
    }

    /// <summary>The number of frames dropped so far.</summary>
    public long Lost
    {
        get
        {
            lock (_lock)
                return field;
        }
        private set;
    }

    /// <summary>How many connections hold a frame because the link is frozen.</summary>
    public int Held => Volatile.Read(ref _held);

    /// <summary>Holds back all frames, without dropping them or closing connections.</summary>
    public void Freeze() => _gate.Shut();

    /// <summary>Resumes forwarding.</summary>
    public void Thaw() => _gate.Open();

    /// <summary>Waits until the link is not frozen.</summary>
    public async Task PassAsync(CancellationToken cancellation)
    {
        var open = _gate.WaitAsync(cancellation);
        if (open.IsCompletedSuccessfully)
            return;
        Interlocked.Increment(ref _held);
        try
        {
            await open;
        }
        finally
        {
            Interlocked.Decrement(ref _held);
        }
    }

    /// <summary>Decides whether to drop the next frame, and counts the drop.</summary>
    public bool Drops()
    {
        var loss = _condition.Loss;
        if (loss <= 0)
            return false;
        lock (_lock)
        {
            var drops = _random.NextDouble() < loss;
            Lost += drops ? 1 : 0;
            return drops;
        }
    }
}

/// <summary>
/// The delay, bandwidth and loss of one direction of a link. Immutable; the default is a perfect link.
/// </summary>
internal sealed record LinkImpairment
{
    public static readonly LinkImpairment Perfect = new();

    /// <summary>The delay added to each frame. Must not be negative.</summary>
    public TimeSpan Delay { get; init; }

    /// <summary>The bandwidth limit, or null for no limit.</summary>
    public double? BytesPerSecond { get; init; }

    /// <summary>The share of frames that are silently dropped, from 0 to 1. The connection stays open.</summary>
    public double Loss { get; init; }

    /// <summary>Returns the transmission time of a frame of the given size.</summary>
    public TimeSpan TimeFor(int bytes) =>
        BytesPerSecond is { } rate ? TimeSpan.FromSeconds(bytes / rate) : TimeSpan.Zero;
}

/// <summary>An asynchronous gate that makes callers wait while it is shut. Thread-safe.</summary>
internal sealed class FreezeGate
{
    private readonly Lock _lock = new();
    private TaskCompletionSource? _shut;

    /// <summary>Shuts the gate. Idempotent.</summary>
    public void Shut()
    {
        lock (_lock)
            _shut ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    /// <summary>Opens the gate and releases all waiters.</summary>
    public void Open()
    {
        TaskCompletionSource? shut;
        lock (_lock)
        {
            shut = _shut;
            _shut = null;
        }
        shut?.SetResult();
    }

    /// <summary>Waits until the gate is open.</summary>
    public Task WaitAsync(CancellationToken cancellation)
    {
        lock (_lock)
            return _shut is null ? Task.CompletedTask : _shut.Task.WaitAsync(cancellation);
    }
}
