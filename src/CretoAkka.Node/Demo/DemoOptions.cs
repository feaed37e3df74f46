namespace CretoAkka.Node.Demo;

/// <summary>Which faults the demo goes through.</summary>
internal enum TourKind
{
    None = 0,

    /// <summary>The full sequence of faults on node-4.</summary>
    Default,
}

/// <summary>The demo's command-line options.</summary>
internal sealed record DemoOptions
{
    /// <summary>How long the demo runs without <c>--duration</c>.</summary>
    public static readonly TimeSpan DefaultDuration = TimeSpan.FromSeconds(60);

    /// <summary>How long to run. Null means until an interrupt or the end of the input.</summary>
    public TimeSpan? Duration { get; init; } = DefaultDuration;

    /// <summary>Lines instead of a live table.</summary>
    public bool Plain { get; init; }

    public TourKind Tour { get; init; } = TourKind.Default;

    /// <summary>A HOCON file that overrides the demo's settings.</summary>
    public FileInfo? Config { get; init; }

    /// <summary>A file of operations, <c>-</c> for standard input, or null for no input.</summary>
    public string? Input { get; init; }

    /// <summary>Whether the page may force circuits and, without a tour, inject faults.</summary>
    public bool Control { get; init; }

    /// <summary>The first HTTP port. Null selects the first four consecutive free ports.</summary>
    public int? HttpPort { get; init; }
}
