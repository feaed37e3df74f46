using System.Collections.Immutable;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Latency;

namespace CretoAkka.Configuration.Keys;

/// <summary>The settings of a node while they are being read, without the sections of individual peers.</summary>
internal sealed record CretoDraft
{
    private static readonly FailureRateRule NoRule = new(0.5, 20, CretoKeys.SessionOutcomes, TimeSpan.FromSeconds(30));

    public required string Node { get; init; }
    public required PeerDraft Default { get; init; }
    public required FallbackSettings Fallback { get; init; }
    public required SessionSettings Session { get; init; }
    public required bool SessionRateOn { get; init; }
    public required FailureRateRule SessionRate { get; init; }
    public required QuorumSettings Quorum { get; init; }
    public required MetricsSettings Metrics { get; init; }
    public required DashboardSettings Dashboard { get; init; }
    public required MemorySettings Memory { get; init; }
    public required int MaxPeers { get; init; }

    /// <summary>A draft with placeholder values. Reading the reference configuration replaces all of them.</summary>
    public static CretoDraft Blank => new()
    {
        Node = "",
        Default = PeerDraft.Blank,
        Fallback = new()
        {
            MaxQueueSize = 0, MaxQueueBytes = 0, MaxTotalBytes = 0, MaxQueueTime = default, MaxRetries = 0,
            DrainRate = 0,
        },
        Session = new()
        {
            WindowMessages = 0, WindowBytes = 0, MinTimeout = default, KeepAlive = default, ProbeInterval = default,
            AcknowledgeProcessed = false, FailureRate = null,
        },
        SessionRateOn = false,
        SessionRate = NoRule,
        Quorum = new()
        {
            FaultModel = default, MaxOpen = null, Margin = 0, LocalIsolationWindow = default, RetainRecord = default,
            MaxUnknownPeers = 0, Epoch = 0, Members = ImmutableDictionary<PeerId, long>.Empty,
        },
        Metrics = new() { Enabled = false, MaxPeers = 0, DetailedPeers = 0 },
        Dashboard = DashboardSettings.ReadOnly,
        Memory = MemorySettings.Off,
        MaxPeers = 0,
    };

    public static CretoDraft Of(CretoSettings settings) => new()
    {
        Node = settings.Node,
        Default = PeerDraft.Of(settings.Default),
        Fallback = settings.Fallback,
        Session = settings.Session,
        SessionRateOn = settings.Session.FailureRate is not null,
        SessionRate = settings.Session.FailureRate ?? NoRule,
        Quorum = settings.Quorum,
        Metrics = settings.Metrics,
        Dashboard = settings.Dashboard,
        Memory = settings.Memory,
        MaxPeers = settings.MaxPeers,
    };

    public CretoDraft With(FallbackSettings fallback) => this with { Fallback = fallback };

    public CretoDraft With(SessionSettings session) => this with { Session = session };

    public CretoDraft With(FailureRateRule sessionRate) => this with { SessionRate = sessionRate };

    public CretoDraft With(MetricsSettings metrics) => this with { Metrics = metrics };

    public CretoDraft With(MemorySettings memory) => this with { Memory = memory };

    public CretoDraft WithSession(bool on) =>
        this with { Default = Default with { Settings = Default.Settings with { Session = on } } };
}

/// <summary>
/// The settings of a peer while they are being read. Unlike <see cref="PeerSettings"/>, a draft keeps the values of
/// disabled sections, because a peer's own section may enable them again.
/// </summary>
internal sealed record PeerDraft
{
    private static readonly FailureRateRule NoRule = new(0.5, 20, 100, Span: null);
    private static readonly SlowCallRule NoSlowRule = new(TimeSpan.FromSeconds(1), NoRule);

    public required PeerSettings Settings { get; init; }
    public required bool AdaptiveOn { get; init; }
    public required AdaptiveTimeoutPolicy Adaptive { get; init; }
    public required bool RateOn { get; init; }
    public required FailureRateRule Rate { get; init; }
    public required bool SlowOn { get; init; }
    public required SlowCallRule Slow { get; init; }

    public CircuitPolicy Circuit => Settings.Circuit;

    public BackoffPolicy Backoff => Settings.Circuit.Backoff;

    public static PeerDraft Of(PeerSettings settings) => new()
    {
        Settings = settings,
        AdaptiveOn = settings.AdaptiveTimeout is not null,
        Adaptive = settings.AdaptiveTimeout ?? AdaptiveTimeoutPolicy.Default,
        RateOn = settings.CallFailureRate is not null,
        Rate = settings.CallFailureRate ?? NoRule,
        SlowOn = settings.SlowCalls is not null,
        Slow = settings.SlowCalls ?? NoSlowRule,
    };

    /// <summary>A draft with placeholder values. Reading the reference configuration replaces all of them.</summary>
    public static PeerDraft Blank => Of(new PeerSettings
    {
        Circuit = CircuitPolicy.Default,
        RequestTimeout = TimeSpan.Zero,
        AdaptiveTimeout = null,
        CallFailureRate = null,
    });

    public PeerSettings ToSettings() => Settings with
    {
        AdaptiveTimeout = AdaptiveOn ? Adaptive : null,
        CallFailureRate = RateOn ? Rate : null,
        SlowCalls = SlowOn ? Slow : null,
    };

    public PeerDraft With(CircuitPolicy circuit) => this with { Settings = Settings with { Circuit = circuit } };

    public PeerDraft With(BackoffPolicy backoff) => With(Circuit with { Backoff = backoff });

    public PeerDraft With(FailureRateRule rate) => this with { Rate = rate };

    public PeerDraft With(SlowCallRule slow) => this with { Slow = slow };

    public PeerDraft With(AdaptiveTimeoutPolicy adaptive) => this with { Adaptive = adaptive };
}
