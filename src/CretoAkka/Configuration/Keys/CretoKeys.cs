using System.Collections.Immutable;
using CretoAkka.Configuration.Values;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Quorums;

namespace CretoAkka.Configuration.Keys;

/// <summary>All keys of <c>creto</c> except those in a peer's own section.</summary>
/// <remarks>To add a key, follow "Add a setting" in docs/contributing.md.</remarks>
internal static class CretoKeys
{
    public const string Root = "creto";
    public const string Circuits = "circuit-breaker";
    public const string Peers = "peers";

    /// <summary>The maximum number of outcomes in the time window of a session's failure rate.</summary>
    public const int SessionOutcomes = 512;

    private static readonly WholeNumber<int> LargeCount = new(1, 1_000_000);
    private static readonly ByteSize QueueBytes = new(1L << 10, 64L << 30);

    public static readonly SettingKey<CretoDraft> Node = Key("node", new ShortText(PeerId.MaxLength),
        d => d.Node, (d, v) => d with { Node = v });

    public static readonly SettingKey<CretoDraft> MaxPeers = Key("circuit-breaker.max-peers", LargeCount,
        d => d.MaxPeers, (d, v) => d with { MaxPeers = v });

    public static readonly SettingKey<CretoDraft> MaxQueueBytes =
        Key("circuit-breaker.fallback.max-queue-bytes", new Optional<long>("auto", QueueBytes),
            d => d.Fallback.GivenQueueBytes, (d, v) => d.With(d.Fallback with { GivenQueueBytes = v }));

    public static readonly SettingKey<CretoDraft> MaxTotalBytes =
        Key("circuit-breaker.fallback.max-total-bytes", new Optional<long>("auto", QueueBytes),
            d => d.Fallback.GivenTotalBytes, (d, v) => d.With(d.Fallback with { GivenTotalBytes = v }));

    public static readonly SettingKey<CretoDraft> WindowBytes =
        Key("session.window.bytes", new ByteSize(1L << 10, 64L << 20),
            d => d.Session.WindowBytes, (d, v) => d.With(d.Session with { WindowBytes = v }));

    public static readonly SettingKey<CretoDraft> WindowMaxBytes =
        Key("session.window.max-bytes", new ByteSize(0, 64L << 20),
            d => d.Session.WindowMaxBytes, (d, v) => d.With(d.Session with { WindowMaxBytes = v }));

    public static readonly SettingKey<CretoDraft> SessionMinTimeout = Key("session.min-timeout", Ranges.Time,
        d => d.Session.MinTimeout, (d, v) => d.With(d.Session with { MinTimeout = v }));

    public static readonly SettingKey<CretoDraft> KeepAlive = Key("session.keep-alive", Ranges.Time,
        d => d.Session.KeepAlive, (d, v) => d.With(d.Session with { KeepAlive = v }));

    public static readonly SettingKey<CretoDraft> ProbeInterval = Key("session.probe-interval", Ranges.Time,
        d => d.Session.ProbeInterval, (d, v) => d.With(d.Session with { ProbeInterval = v }));

    public static readonly SettingKey<CretoDraft> Messages = Key("session.messages", new CodeNames(64),
        d => d.Session.Messages, (d, v) => d.With(d.Session with { Messages = v }));

    private static readonly ImmutableArray<SettingKey<CretoDraft>> Fallback =
    [
        Key("circuit-breaker.fallback.max-queue-size", LargeCount,
            d => d.Fallback.MaxQueueSize, (d, v) => d.With(d.Fallback with { MaxQueueSize = v })),
        Key("circuit-breaker.fallback.grace-period",
            new Optional<TimeSpan>("auto", new Duration(TimeSpan.Zero, Ranges.MaxTime)),
            d => d.Fallback.GivenGrace, (d, v) => d.With(d.Fallback with { GivenGrace = v })),
        MaxQueueBytes,
        MaxTotalBytes,
        Key("circuit-breaker.fallback.max-queue-time", Ranges.Time,
            d => d.Fallback.MaxQueueTime, (d, v) => d.With(d.Fallback with { MaxQueueTime = v })),
        Key("circuit-breaker.fallback.max-retries", new WholeNumber<int>(0, 1_000),
            d => d.Fallback.MaxRetries, (d, v) => d.With(d.Fallback with { MaxRetries = v })),
        Key("circuit-breaker.fallback.drain-rate", new WholeNumber<int>(0, 1_000_000),
            d => d.Fallback.DrainRate, (d, v) => d.With(d.Fallback with { DrainRate = v })),
        Key("circuit-breaker.fallback.hold-while-open", Choices.Switch,
            d => d.Fallback.HoldWhileOpen, (d, v) => d.With(d.Fallback with { HoldWhileOpen = v })),
    ];

    private static readonly ImmutableArray<SettingKey<CretoDraft>> Session =
    [
        Key("session.enabled", Choices.Switch,
            d => d.Default.Settings.Session, (d, v) => d.WithSession(v)),
        Key("session.window.messages", new WholeNumber<int>(1, 65_536),
            d => d.Session.WindowMessages, (d, v) => d.With(d.Session with { WindowMessages = v })),
        WindowBytes,
        WindowMaxBytes,
        Key("session.max-message-size", new ByteSize(1L << 10, 1L << 30),
            d => d.Session.MaxMessageSize, (d, v) => d.With(d.Session with { MaxMessageSize = v })),
        SessionMinTimeout,
        KeepAlive,
        ProbeInterval,
        Key("session.ack", new Choice<bool>(("handed-over", false), ("processed", true)),
            d => d.Session.AcknowledgeProcessed, (d, v) => d.With(d.Session with { AcknowledgeProcessed = v })),
        Key("session.stuck-timeout", new Duration(TimeSpan.Zero, Ranges.MaxTime),
            d => d.Session.StuckTimeout, (d, v) => d.With(d.Session with { StuckTimeout = v })),
        Key("session.detours", Choices.Switch,
            d => d.Session.Detours, (d, v) => d.With(d.Session with { Detours = v })),
        Key("session.delivery-timeout", new Optional<TimeSpan>("auto", Ranges.Time),
            d => d.Session.DeliveryTimeout, (d, v) => d.With(d.Session with { DeliveryTimeout = v })),
        Key("session.flush-timeout", new Duration(TimeSpan.Zero, Ranges.MaxTime),
            d => d.Session.FlushTimeout, (d, v) => d.With(d.Session with { FlushTimeout = v })),
        Messages,
        Key("session.trusted-peers", Choices.Switch,
            d => d.Session.TrustedPeers, (d, v) => d.With(d.Session with { TrustedPeers = v })),
        Key("session.failure-rate.enabled", Choices.Switch,
            d => d.SessionRateOn, (d, v) => d with { SessionRateOn = v }),
        Key("session.failure-rate.rate", new Number(0, 1, aboveMin: true),
            d => d.SessionRate.FailureRate, (d, v) => d.With(d.SessionRate with { FailureRate = v })),
        Key("session.failure-rate.min-outcomes", new WholeNumber<int>(1, SessionOutcomes),
            d => d.SessionRate.MinimumOutcomes, (d, v) => d.With(d.SessionRate with { MinimumOutcomes = v })),
        Key("session.failure-rate.window", Ranges.Time,
            d => d.SessionRate.Span ?? TimeSpan.Zero, (d, v) => d.With(d.SessionRate with { Span = v })),
    ];

    /// <summary>All keys, relative to <c>creto</c>.</summary>
    public static readonly ImmutableArray<SettingKey<CretoDraft>> All =
    [
        Node,
        .. PeerKeys.Shared.Select(key =>
            key.Within<CretoDraft>(Circuits, d => d.Default, (d, v) => d with { Default = v })),
        .. Fallback,
        MaxPeers,
        .. Session,
        .. QuorumKeys.All,
        Key("metrics.enabled", Choices.Switch,
            d => d.Metrics.Enabled, (d, v) => d.With(d.Metrics with { Enabled = v })),
        Key("metrics.max-peers", new WholeNumber<int>(1, 100_000),
            d => d.Metrics.MaxPeers, (d, v) => d.With(d.Metrics with { MaxPeers = v })),
        Key("metrics.detailed-peers", new WholeNumber<int>(0, 100_000),
            d => d.Metrics.DetailedPeers, (d, v) => d.With(d.Metrics with { DetailedPeers = v })),
        .. DashboardKeys.All,
        Key("memory.directory", new ShortText(4096),
            d => d.Memory.Directory, (d, v) => d.With(d.Memory with { Directory = v })),
        Key("memory.snapshot-store", new ShortText(256),
            d => d.Memory.SnapshotStore, (d, v) => d.With(d.Memory with { SnapshotStore = v })),
        Key("memory.restore-timeout", new Duration(TimeSpan.FromMilliseconds(1), Ranges.MaxTime),
            d => d.Memory.RestoreTimeout, (d, v) => d.With(d.Memory with { RestoreTimeout = v })),
    ];

    private static SettingKey<CretoDraft> Key<T>(
        string path, ValueKind<T> kind, Func<CretoDraft, T> get, Func<CretoDraft, T, CretoDraft> set) =>
        new SettingKey<CretoDraft, T>(path, kind, get, set);
}

/// <summary>
/// The keys of <c>creto.circuit-breaker</c> that a peer can override, and the keys that only a peer has.
/// </summary>
internal static class PeerKeys
{
    private static readonly Number Rate = new(0, 1, aboveMin: true);

    private static readonly Choice<CircuitMode> Modes = new(
        ("automatic", CircuitMode.Automatic), ("observe-only", CircuitMode.ObserveOnly), ("off", CircuitMode.Off));

    public static readonly SettingKey<PeerDraft> Timeout = Key("timeout", Ranges.Time,
        d => d.Circuit.OpenTimeout, (d, v) => d.With(d.Circuit with { OpenTimeout = v }));

    private static readonly SettingKey<PeerDraft> CallTimeout = Key(
        "call-timeout", new Optional<TimeSpan>("off", Ranges.Time),
        d => d.Settings.CallTimeout, (d, v) => d with { Settings = d.Settings with { CallTimeout = v } });

    private static readonly SettingKey<PeerDraft> RequestTimeout = Key("request-timeout", Ranges.Time,
        d => d.Settings.RequestTimeout, (d, v) => d with { Settings = d.Settings with { RequestTimeout = v } });

    public static readonly SettingKey<PeerDraft> BackoffMax = Key("backoff.max", Ranges.Time,
        MaxPeriod, (d, v) => d.With(d.Backoff with { Maximum = v }));

    public static readonly SettingKey<PeerDraft> RateMinOutcomes = Key("failure-rate.min-outcomes", Ranges.Samples,
        d => d.Rate.MinimumOutcomes, (d, v) => d.With(d.Rate with { MinimumOutcomes = v }));

    public static readonly SettingKey<PeerDraft> RateWindow = Key("failure-rate.window", Ranges.Samples,
        d => d.Rate.Capacity, (d, v) => d.With(d.Rate with { Capacity = v }));

    public static readonly SettingKey<PeerDraft> SlowMinOutcomes = Key("slow-calls.min-outcomes", Ranges.Samples,
        d => d.Slow.Rate.MinimumOutcomes,
        (d, v) => d.With(d.Slow with { Rate = d.Slow.Rate with { MinimumOutcomes = v } }));

    public static readonly SettingKey<PeerDraft> SlowWindow = Key("slow-calls.window", Ranges.Samples,
        d => d.Slow.Rate.Capacity, (d, v) => d.With(d.Slow with { Rate = d.Slow.Rate with { Capacity = v } }));

    /// <summary>The base timeout in force, which must lie between the minimum and the maximum.</summary>
    public static readonly SettingKey<PeerDraft> BaseTimeout = Key("adaptive-timeout.base-timeout", Ranges.Time,
        d => d.Adaptive.BaseTimeout, (d, v) => d.With(d.Adaptive with { BaseTimeout = v }));

    public static readonly SettingKey<PeerDraft> MinTimeout = Key("adaptive-timeout.min-timeout", Ranges.Time,
        d => d.Adaptive.MinTimeout, (d, v) => d.With(d.Adaptive with { MinTimeout = v }));

    public static readonly SettingKey<PeerDraft> MaxTimeout = Key("adaptive-timeout.max-timeout", Ranges.Time,
        d => d.Adaptive.MaxTimeout, (d, v) => d.With(d.Adaptive with { MaxTimeout = v }));

    public static readonly SettingKey<PeerDraft> MaxSamples = Key("adaptive-timeout.max-samples", Ranges.Samples,
        d => d.Adaptive.MaxSamples, (d, v) => d.With(d.Adaptive with { MaxSamples = v }));

    public static readonly SettingKey<PeerDraft> MinSamples = Key("adaptive-timeout.min-samples", Ranges.Samples,
        d => d.Adaptive.MinSamples, (d, v) => d.With(d.Adaptive with { MinSamples = v }));

    public static readonly SettingKey<PeerDraft> Address = Key("address", new ActorAddress(),
        d => d.Settings.Address, (d, v) => d with { Settings = d.Settings with { Address = v } });

    /// <summary>The keys that <c>creto.circuit-breaker</c> sets for all peers, and that a peer can override.</summary>
    public static readonly ImmutableArray<SettingKey<PeerDraft>> Shared =
    [
        Key("failure-threshold", Ranges.Count,
            d => d.Circuit.FailureThreshold, (d, v) => d.With(d.Circuit with { FailureThreshold = v })),
        Timeout,
        Key("half-open-max-calls", Ranges.Count,
            d => d.Circuit.HalfOpenMaxCalls, (d, v) => d.With(d.Circuit with { HalfOpenMaxCalls = v })),
        Key("success-threshold", Ranges.Count,
            d => d.Circuit.SuccessThreshold, (d, v) => d.With(d.Circuit with { SuccessThreshold = v })),
        Key("early-probes", Choices.Switch,
            d => d.Settings.EarlyProbes, (d, v) => d with { Settings = d.Settings with { EarlyProbes = v } }),
        Key("max-concurrent-calls", new Optional<int>("off", Ranges.Count),
            d => d.Settings.MaxConcurrentCalls,
            (d, v) => d with { Settings = d.Settings with { MaxConcurrentCalls = v } }),
        CallTimeout,
        RequestTimeout,
        Key("mode", Modes, d => d.Circuit.Mode, (d, v) => d.With(d.Circuit with { Mode = v })),
        Key("backoff.factor", new Number(1, 100),
            d => d.Backoff.Factor, (d, v) => d.With(d.Backoff with { Factor = v })),
        BackoffMax,
        Key("backoff.jitter", new Number(0, 1, belowMax: true),
            d => d.Backoff.Jitter, (d, v) => d.With(d.Backoff with { Jitter = v })),
        Key("failure-rate.enabled", Choices.Switch, d => d.RateOn, (d, v) => d with { RateOn = v }),
        Key("failure-rate.rate", Rate,
            d => d.Rate.FailureRate, (d, v) => d.With(d.Rate with { FailureRate = v })),
        RateMinOutcomes,
        RateWindow,
        Key("slow-calls.enabled", Choices.Switch, d => d.SlowOn, (d, v) => d with { SlowOn = v }),
        Key("slow-calls.duration", Ranges.Time,
            d => d.Slow.Duration, (d, v) => d.With(d.Slow with { Duration = v })),
        Key("slow-calls.rate", Rate,
            d => d.Slow.Rate.FailureRate,
            (d, v) => d.With(d.Slow with { Rate = d.Slow.Rate with { FailureRate = v } })),
        SlowMinOutcomes,
        SlowWindow,
        Key("adaptive-timeout.enabled", Choices.Switch, d => d.AdaptiveOn, (d, v) => d with { AdaptiveOn = v }),
        Key("adaptive-timeout.shortens-calls", Choices.Switch,
            d => d.Adaptive.ShortensCalls, (d, v) => d.With(d.Adaptive with { ShortensCalls = v })),
        Key(BaseTimeout.Path, new Optional<TimeSpan>("auto", Ranges.Time),
            d => d.Adaptive.GivenBaseTimeout, (d, v) => d.With(d.Adaptive with { GivenBaseTimeout = v })),
        Key("adaptive-timeout.percentile", new Number(0, 100, aboveMin: true),
            d => d.Adaptive.Percentile, (d, v) => d.With(d.Adaptive with { Percentile = v })),
        Key("adaptive-timeout.multiplier", new Number(1, 100),
            d => d.Adaptive.Multiplier, (d, v) => d.With(d.Adaptive with { Multiplier = v })),
        MinTimeout,
        MaxTimeout,
        MaxSamples,
        MinSamples,
    ];

    /// <summary>All keys that a peer's own section may have.</summary>
    public static readonly ImmutableArray<SettingKey<PeerDraft>> Own =
    [
        .. Shared,
        Address,
        Key("session", Choices.Switch,
            d => d.Settings.Session, (d, v) => d with { Settings = d.Settings with { Session = v } }),
    ];

    // Returns the value of backoff.max to check. If the open period does not grow, the key has no effect, and settings
    // built in code may leave it unlimited. That would fail the range check, so the largest allowed value is returned.
    private static TimeSpan MaxPeriod(PeerDraft draft) =>
        draft.Backoff.Grows ? draft.Backoff.Maximum : Ranges.MaxTime;

    private static SettingKey<PeerDraft> Key<T>(
        string path, ValueKind<T> kind, Func<PeerDraft, T> get, Func<PeerDraft, T, PeerDraft> set) =>
        new SettingKey<PeerDraft, T>(path, kind, get, set);
}

/// <summary>
/// The keys of <c>creto.quorum</c>, relative to <c>creto</c>. The entries of <c>creto.quorum.members</c> are read
/// separately.
/// </summary>
internal static class QuorumKeys
{
    public const string Section = "quorum";
    public const string Members = "members";

    /// <summary>The allowed weight of a member.</summary>
    public static readonly WholeNumber<long> Weight = new(1, long.MaxValue);

    private static readonly WholeNumber<long> Any = new(0, long.MaxValue);

    public static readonly SettingKey<CretoDraft> LocalIsolationWindow = Key("local-isolation-window", Ranges.Time,
        q => q.LocalIsolationWindow, (q, v) => q with { LocalIsolationWindow = v });

    public static readonly ImmutableArray<SettingKey<CretoDraft>> All =
    [
        Key("fault-model", new Choice<FaultModel>(("byzantine", FaultModel.Byzantine), ("crash", FaultModel.Crash)),
            q => q.FaultModel, (q, v) => q with { FaultModel = v }),
        Key("max-open", new Optional<long>("auto", Any),
            q => q.MaxOpen, (q, v) => q with { MaxOpen = v }),
        Key("margin", new Number(0, 1),
            q => q.Margin, (q, v) => q with { Margin = v }),
        LocalIsolationWindow,
        Key("retain-record", Ranges.Time,
            q => q.RetainRecord, (q, v) => q with { RetainRecord = v }),
        Key("max-unknown-peers", new WholeNumber<int>(0, 1_000_000),
            q => q.MaxUnknownPeers, (q, v) => q with { MaxUnknownPeers = v }),
        Key("learner", Choices.Switch,
            q => q.Learner, (q, v) => q with { Learner = v }),
        Key("epoch", Any,
            q => q.Epoch, (q, v) => q with { Epoch = v }),
    ];

    private static SettingKey<CretoDraft> Key<T>(
        string path, ValueKind<T> kind, Func<QuorumSettings, T> get, Func<QuorumSettings, T, QuorumSettings> set) =>
        new SettingKey<QuorumSettings, T>(path, kind, get, set)
            .Within<CretoDraft>(Section, d => d.Quorum, (d, v) => d with { Quorum = v });
}

/// <summary>The keys of <c>creto.dashboard</c>, relative to <c>creto</c>.</summary>
internal static class DashboardKeys
{
    public const string Section = "dashboard";
    public const string AllowControl = "allow-control";

    public static readonly SettingKey<CretoDraft> Token = Key("token", new Secret(16, 256),
        d => d.Token, (d, v) => d with { Token = v });

    public static readonly ImmutableArray<SettingKey<CretoDraft>> All =
    [
        Key(AllowControl, Choices.Switch,
            d => d.AllowControl, (d, v) => d with { AllowControl = v }),
        Token,
        Key("nodes", new NodeAddresses(64),
            d => d.Nodes, (d, v) => d with { Nodes = v }),
        Key("runbook", new ShortText(1024),
            d => d.Runbook, (d, v) => d with { Runbook = v }),
    ];

    private static SettingKey<CretoDraft> Key<T>(
        string path,
        ValueKind<T> kind,
        Func<DashboardSettings, T> get,
        Func<DashboardSettings, T, DashboardSettings> set) =>
        new SettingKey<DashboardSettings, T>(path, kind, get, set)
            .Within<CretoDraft>(Section, d => d.Dashboard, (d, v) => d with { Dashboard = v });
}

/// <summary>
/// Ranges that several keys share. They are wide enough for every real use, and narrow enough to find typing errors.
/// </summary>
internal static class Ranges
{
    public static readonly TimeSpan MaxTime = TimeSpan.FromDays(1);

    public static readonly Duration Time = new(TimeSpan.FromMilliseconds(1), MaxTime);

    public static readonly WholeNumber<int> Count = new(1, 1_000_000);

    /// <summary>The range for a number of samples. Each sample takes a few bytes for every peer.</summary>
    public static readonly WholeNumber<int> Samples = new(1, 10_000);
}
