namespace CretoAkka.Experiments.Proxies;

/// <summary>One direction between two nodes, over all its connections. Thread-safe.</summary>
/// <param name="seed">Which frames vanish where only some do.</param>
internal sealed class DirectedLink(int seed)
{
    /// <summary>The default of <see cref="MaxFrames"/>.</summary>
    public const int UsualFrames = 256;

    private readonly Lock _lock = new();
    private readonly Random _random = new(seed);
    private readonly FreezeGate _gate = new();
    private volatile LinkImpairment _condition = LinkImpairment.Perfect;
    private int _held;

    /// <summary>How many frames can be on their way. The next one waits, and its sender feels that.</summary>
    public int MaxFrames { get; init; } = UsualFrames;

    /// <summary>How it is now.</summary>
    public LinkImpairment Condition
    {
        get => _condition;
        set => _condition = value;
    }

    /// <summary>Frames that vanished so far.</summary>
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

    /// <summary>Stops all frames; nothing is closed, and nothing vanishes.</summary>
    public void Freeze() => _gate.Shut();

    /// <summary>Lets frames go on.</summary>
    public void Thaw() => _gate.Open();

    /// <summary>Ends once frames may pass.</summary>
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

    /// <summary>Whether the next frame vanishes.</summary>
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

/// <summary>How one direction between two nodes is. Immutable; the default is a perfect link.</summary>
internal sealed record LinkImpairment
{
    /// <summary>Nothing is wrong.</summary>
    public static readonly LinkImpairment Perfect = new();

    /// <summary>How much longer every frame takes. At least zero.</summary>
    public TimeSpan Delay { get; init; }

    /// <summary>Bytes that pass in a second; null: as many as come.</summary>
    public double? BytesPerSecond { get; init; }

    /// <summary>The share of frames that vanish, 0 to 1. The connection stays: nobody is told.</summary>
    public double Loss { get; init; }

    /// <summary>How long a frame of so many bytes keeps the next one waiting.</summary>
    public TimeSpan TimeFor(int bytes) =>
        BytesPerSecond is { } rate ? TimeSpan.FromSeconds(bytes / rate) : TimeSpan.Zero;
}

/// <summary>Open or shut; who comes while it is shut waits. Thread-safe.</summary>
internal sealed class FreezeGate
{
    private readonly Lock _lock = new();
    private TaskCompletionSource? _shut;

    /// <summary>Lets nobody pass from now on. Shutting a shut gate changes nothing.</summary>
    public void Shut()
    {
        lock (_lock)
            _shut ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    /// <summary>Lets all pass who wait, and all who come.</summary>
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

    /// <summary>Ends once the gate is open.</summary>
    public Task WaitAsync(CancellationToken cancellation)
    {
        lock (_lock)
            return _shut is null ? Task.CompletedTask : _shut.Task.WaitAsync(cancellation);
    }
}
