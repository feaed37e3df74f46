using CretoAkka.Core.Circuits;

namespace CretoAkka.Hosting;

/// <summary>
/// Options of a circuit, for all peers or for a single peer. An option that is null keeps the value from .NET's
/// configuration or HOCON.
/// </summary>
public abstract class CircuitOptions
{
    private protected CircuitOptions() { }

    /// <summary>How many consecutive failures open a closed circuit. Key <c>failure-threshold</c>.</summary>
    public int? FailureThreshold { get; set; }

    /// <summary>How long a circuit stays open before it becomes half-open. Key <c>timeout</c>.</summary>
    public TimeSpan? Timeout { get; set; }

    /// <summary>How many probes may be in flight at once while half-open. Key <c>half-open-max-calls</c>.</summary>
    public int? HalfOpenMaxCalls { get; set; }

    /// <summary>How many probes must succeed to close a half-open circuit. Key <c>success-threshold</c>.</summary>
    public int? SuccessThreshold { get; set; }

    /// <summary>How many calls may wait for one peer. Key <c>max-concurrent-calls</c>.</summary>
    public int? MaxConcurrentCalls { get; set; }

    /// <summary>A fixed timeout for every call that has none of its own. Key <c>call-timeout</c>.</summary>
    public TimeSpan? CallTimeout { get; set; }

    /// <summary>
    /// How long a call may take. Below 10 s it is a hard limit, unless the base timeout is set. Key
    /// <c>request-timeout</c>.
    /// </summary>
    public TimeSpan? RequestTimeout { get; set; }

    /// <summary>Whether calls soon probe a circuit that unanswered calls opened. Key <c>early-probes</c>.</summary>
    public bool? EarlyProbes { get; set; }

    /// <summary>
    /// The mode in which a circuit starts: Automatic (default), ObserveOnly or Off. Other modes are refused. Key
    /// <c>mode</c>.
    /// </summary>
    public CircuitMode? Mode { get; set; }

    /// <summary>How the open period grows when a circuit opens repeatedly. Section <c>backoff</c>.</summary>
    public BackoffOptions Backoff { get; } = new();

    /// <summary>
    /// The rule that opens a circuit when too large a share of calls fails. Section <c>failure-rate</c>.
    /// </summary>
    public CallFailureRateOptions FailureRate { get; } = new();

    /// <summary>
    /// The rule that opens a circuit when too large a share of calls is slow. Section <c>slow-calls</c>.
    /// </summary>
    public SlowCallOptions SlowCalls { get; } = new();

    /// <summary>How the timeout of a call adapts to the peer's latency. Section <c>adaptive-timeout</c>.</summary>
    public AdaptiveTimeoutOptions AdaptiveTimeout { get; } = new();
}

/// <summary>
/// Options for the adaptive timeout: a percentile of the peer's latency times <see cref="Multiplier"/>, between
/// <see cref="MinTimeout"/> and <see cref="MaxTimeout"/>. Section <c>adaptive-timeout</c>.
/// </summary>
public sealed class AdaptiveTimeoutOptions
{
    /// <summary>
    /// Whether calls use the adaptive timeout instead of <see cref="CircuitOptions.RequestTimeout"/>. Key
    /// <c>enabled</c>.
    /// </summary>
    public bool? Enabled { get; set; }

    /// <summary>
    /// The timeout of a call until the peer has <see cref="MinSamples"/> latency samples. Key <c>base-timeout</c>.
    /// </summary>
    public TimeSpan? BaseTimeout { get; set; }

    /// <summary>
    /// The percentile of the peer's latency from which the timeout is calculated. Key <c>percentile</c>.
    /// </summary>
    public double? Percentile { get; set; }

    /// <summary>
    /// The factor by which the latency percentile is multiplied to get the timeout. Key <c>multiplier</c>.
    /// </summary>
    public double? Multiplier { get; set; }

    /// <summary>The lower limit of the adaptive timeout. Key <c>min-timeout</c>.</summary>
    public TimeSpan? MinTimeout { get; set; }

    /// <summary>The upper limit of the adaptive timeout. Key <c>max-timeout</c>.</summary>
    public TimeSpan? MaxTimeout { get; set; }

    /// <summary>
    /// How many of the latest latency samples are used to calculate the timeout. Key <c>max-samples</c>.
    /// </summary>
    public int? MaxSamples { get; set; }

    /// <summary>How many latency samples the timeout needs before it adapts. Key <c>min-samples</c>.</summary>
    public int? MinSamples { get; set; }

    /// <summary>
    /// Whether the adaptive timeout ends a call, even before the request timeout. Key <c>shortens-calls</c>.
    /// </summary>
    public bool? ShortensCalls { get; set; }
}

/// <summary>
/// Options for the back-off: each further trip multiplies the open period by <see cref="Factor"/>, up to
/// <see cref="Max"/>. Section <c>backoff</c>.
/// </summary>
public sealed class BackoffOptions
{
    /// <summary>
    /// The factor by which the open period is multiplied each time the circuit opens again. Key <c>factor</c>.
    /// </summary>
    public double? Factor { get; set; }

    /// <summary>The longest open period. Key <c>max</c>.</summary>
    public TimeSpan? Max { get; set; }

    /// <summary>
    /// The largest share of an open period that is subtracted at random, so that nodes do not probe at the same moment.
    /// Key <c>jitter</c>.
    /// </summary>
    public double? Jitter { get; set; }
}

/// <summary>
/// Options for the rule that opens a circuit when the failure rate of calls is too high. The rule detects a peer that
/// fails often, but not often enough in a row to reach the failure threshold. Section
/// <c>circuit-breaker.failure-rate</c>.
/// </summary>
public sealed class CallFailureRateOptions
{
    /// <summary>Whether a high failure rate of calls opens the circuit. Key <c>enabled</c>.</summary>
    public bool? Enabled { get; set; }

    /// <summary>The share of failed calls that opens the circuit. Key <c>rate</c>.</summary>
    public double? Rate { get; set; }

    /// <summary>
    /// How many calls must be recorded before their failure rate can open the circuit. Key <c>min-outcomes</c>.
    /// </summary>
    public int? MinOutcomes { get; set; }

    /// <summary>The number of recent calls over which the failure rate is calculated. Key <c>window</c>.</summary>
    public int? Window { get; set; }
}

/// <summary>
/// Options for the rule that opens a circuit when too many successful calls are slow. While a circuit is half-open, a
/// slow call is a failure. Section <c>circuit-breaker.slow-calls</c>.
/// </summary>
public sealed class SlowCallOptions
{
    /// <summary>Whether a high share of slow calls opens the circuit. Key <c>enabled</c>.</summary>
    public bool? Enabled { get; set; }

    /// <summary>The threshold at which a call counts as slow. Key <c>duration</c>.</summary>
    public TimeSpan? Duration { get; set; }

    /// <summary>The share of slow calls that opens the circuit. Key <c>rate</c>.</summary>
    public double? Rate { get; set; }

    /// <summary>
    /// How many calls must be recorded before the share of slow calls can open the circuit. Key <c>min-outcomes</c>.
    /// </summary>
    public int? MinOutcomes { get; set; }

    /// <summary>
    /// The number of recent calls over which the share of slow calls is calculated. Key <c>window</c>.
    /// </summary>
    public int? Window { get; set; }
}
