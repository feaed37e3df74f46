using CretoAkka.Configuration.Keys;
using CretoAkka.Configuration.Values;
using CretoAkka.Core;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Latency;

namespace CretoAkka.Configuration;

/// <summary>
/// The settings of one peer: the section <c>creto.circuit-breaker</c>, with the overrides of that peer.
/// </summary>
public sealed record PeerSettings
{
    /// <summary>The thresholds, the open period, the back-off and the mode of the circuit.</summary>
    [Section]
    public required CircuitPolicy Circuit { get; init; }

    /// <summary>
    /// How long a call may take. Below 10 s it is a hard limit, unless the base timeout is set. Otherwise a call gets
    /// the adaptive timeout if that is longer. Key <c>request-timeout</c>.
    /// </summary>
    [Setting("request-timeout", MaxInCode = SettingAttribute.Unlimited)]
    public required TimeSpan RequestTimeout { get; init => field = LongestIfInfinite(value); }

    /// <summary>
    /// A fixed timeout for every call that has none of its own. Null turns it off. Sessions and Asks do not use it. Key
    /// <c>call-timeout</c>.
    /// </summary>
    [Setting("call-timeout", Null = "off", MaxInCode = SettingAttribute.Unlimited)]
    public TimeSpan? CallTimeout { get; init => field = value is { } limit ? LongestIfInfinite(limit) : null; }

    /// <summary>How many calls may wait for the peer. Null for no limit. Key <c>max-concurrent-calls</c>.</summary>
    [Setting("max-concurrent-calls", Null = "off", MaxInCode = SettingAttribute.Unlimited)]
    public int? MaxConcurrentCalls { get; init; }

    /// <summary>Whether calls soon probe a circuit that unanswered calls opened. Key <c>early-probes</c>.</summary>
    [Setting("early-probes")]
    public bool EarlyProbes { get; init; } = true;

    /// <summary>The adaptive timeout of calls. Null turns it off. Section <c>adaptive-timeout</c>.</summary>
    [Section("adaptive-timeout")]
    public required AdaptiveTimeoutPolicy? AdaptiveTimeout { get; init; }

    /// <summary>
    /// The rate of failed calls that opens the circuit. Null turns the rule off. Section <c>failure-rate</c>.
    /// </summary>
    [Section("failure-rate")]
    public required FailureRateRule? CallFailureRate { get; init; }

    /// <summary>
    /// The rate of slow calls that opens the circuit. Null turns the rule off. Section <c>slow-calls</c>.
    /// </summary>
    [Section("slow-calls")]
    public SlowCallRule? SlowCalls { get; init; }

    /// <summary>
    /// The full path of the actor that receives the peer's messages. Null for a peer that is used only for calls. Key
    /// <c>address</c>.
    /// </summary>
    [Setting("address", Kind = typeof(ActorAddress))]
    public string? Address { get; init; }

    /// <summary>Whether messages to the peer are numbered and acknowledged. Key <c>session</c>.</summary>
    [Setting("session")]
    public bool Session { get; init; } = true;

    /// <summary>Checks settings that were built in code by the same rules as settings from a file.</summary>
    /// <param name="peer">The peer to name in error messages. Null if the settings are for all peers.</param>
    /// <returns>These settings.</returns>
    /// <exception cref="CretoConfigurationException">
    /// A setting is not valid. The exception lists all problems.
    /// </exception>
    public PeerSettings Validate(PeerId? peer = null)
    {
        var problems = SettingsReader.Check(this, peer);
        return problems.IsEmpty ? this : throw new CretoConfigurationException(problems);
    }

    private static TimeSpan LongestIfInfinite(TimeSpan timeout) =>
        timeout == Timeout.InfiniteTimeSpan ? TimeSpan.MaxValue : timeout;
}
