using Akka.Configuration;
using CretoAkka.Pbft.Groups;
using CretoAkka.Replicas.Sections;

namespace CretoAkka.Node.Demo;

/// <summary>The timing settings in the <c>demo</c> section. Immutable.</summary>
internal sealed record DemoSettings
{
    /// <summary>The delay before the first fault. Key <c>demo.tour.before</c>.</summary>
    public required TimeSpan Before { get; init; }

    /// <summary>
    /// The minimum time that node-4 hangs, extended until every observer has noticed. Key <c>demo.tour.hang-for</c>.
    /// </summary>
    public required TimeSpan HangFor { get; init; }

    /// <summary>
    /// The minimum time that node-4 is down, extended until every observer has noticed. Key <c>demo.tour.down-for</c>.
    /// </summary>
    public required TimeSpan DownFor { get; init; }

    /// <summary>The minimum time that node-4 is quarantined after it lies. Key <c>demo.tour.lie-for</c>.</summary>
    public required TimeSpan LieFor { get; init; }

    /// <summary>The minimum time that the link from node-1 to node-4 is cut. Key <c>demo.tour.cut-for</c>.</summary>
    public required TimeSpan CutFor { get; init; }

    /// <summary>The delay between a recovery and the next fault. Key <c>demo.tour.between</c>.</summary>
    public required TimeSpan Between { get; init; }

    /// <summary>The maximum wait for circuits to open or close. Key <c>demo.tour.limit</c>.</summary>
    public required TimeSpan Limit { get; init; }

    /// <summary>
    /// The run length that the tour's durations assume. A shorter run scales them down. Key <c>demo.tour.length</c>.
    /// </summary>
    public required TimeSpan Length { get; init; }

    /// <summary>The interval between operations of the built-in client. Key <c>demo.client.interval</c>.</summary>
    public required TimeSpan ClientInterval { get; init; }

    /// <summary>
    /// After this long without agreement a request goes to all replicas. Key <c>demo.client.retry</c>.
    /// </summary>
    public required TimeSpan ClientRetry { get; init; }

    /// <summary>How long a request waits for agreement before it fails. Key <c>demo.client.timeout</c>.</summary>
    public required TimeSpan ClientTimeout { get; init; }

    /// <summary>
    /// The maximum wait at the end of a run for replicas to agree and circuits to close. Key <c>demo.converge</c>.
    /// </summary>
    public required TimeSpan Converge { get; init; }

    /// <summary>How long a backup waits for a request to be executed before it asks for a new view.</summary>
    public TimeSpan ViewTimeout { get; init; } = ReplicaSettings.Default.ViewTimeout;

    /// <summary>Whether the tour ends with a hung primary. A tour that is scaled down has no time for that.</summary>
    public bool HangsPrimary { get; private init; } = true;

    /// <summary>Reads the section.</summary>
    /// <param name="config">The whole configuration.</param>
    /// <param name="source">The source to name in error messages.</param>
    /// <exception cref="ConfigurationException">
    /// A duration is missing, malformed or not positive, or a key is unknown.
    /// </exception>
    public static DemoSettings From(Config config, string source)
    {
        var section = new NodeSection(config, "demo", source);
        var settings = new DemoSettings
        {
            Before = section.Time("demo.tour.before"),
            HangFor = section.Time("demo.tour.hang-for"),
            DownFor = section.Time("demo.tour.down-for"),
            LieFor = section.Time("demo.tour.lie-for"),
            CutFor = section.Time("demo.tour.cut-for"),
            Between = section.Time("demo.tour.between"),
            Limit = section.Time("demo.tour.limit"),
            Length = section.Time("demo.tour.length"),
            ClientInterval = section.Time("demo.client.interval"),
            ClientRetry = section.Time("demo.client.retry"),
            ClientTimeout = section.Time("demo.client.timeout"),
            Converge = section.Time("demo.converge"),
        };
        section.RefuseOtherKeys();
        return settings;
    }

    /// <summary>Scales the tour down to fit a shorter run. It is never scaled up.</summary>
    public DemoSettings ScaledTo(TimeSpan? duration)
    {
        var scale = duration is { } length && length < Length ? length / Length : 1;
        return this with
        {
            Before = Before * scale,
            HangFor = HangFor * scale,
            DownFor = DownFor * scale,
            LieFor = LieFor * scale,
            CutFor = CutFor * scale,
            Between = Between * scale,
            HangsPrimary = scale >= 1,
        };
    }
}
