using System.Diagnostics.CodeAnalysis;
using CretoAkka.Core.Circuits;

namespace CretoAkka.Core.Links.Outbound;

/// <summary>
/// The interface through which an <see cref="OutboundLink{TItem, TPermit}"/> gets permits from the peer's circuit and
/// reports outcomes.
/// </summary>
/// <typeparam name="TPermit">
/// The type of a permit. The link passes each permit back together with its outcome.
/// </typeparam>
internal interface ILinkGate<TPermit>
{
    /// <summary>The peer's circuit in its current state.</summary>
    Circuit Circuit { get; }

    /// <summary>The timeout in force for the peer. It may adapt to the peer's latency.</summary>
    TimeSpan Timeout { get; }

    /// <summary>
    /// How long the circuit stays open when it opens for the first time, see <see cref="CircuitPolicy.OpenTimeout"/>.
    /// </summary>
    TimeSpan OpenTimeout { get; }

    /// <summary>Whether a debugger is attached, so that every pause of this process excuses the peer.</summary>
    bool IsDebugging { get; }

    /// <summary>Asks for a permit to send a ping or a marker.</summary>
    /// <param name="now">The current monotonic time.</param>
    /// <param name="timeout">How long the peer may take to answer.</param>
    /// <param name="permit">The permit, if the method returns true.</param>
    /// <returns>Whether the circuit granted a permit.</returns>
    bool TryAdmit(TimeSpan now, TimeSpan timeout, [MaybeNullWhen(false)] out TPermit permit);

    /// <summary>Reports a success: the peer answered in time.</summary>
    /// <param name="permit">The permit of the ping or marker.</param>
    /// <param name="latency">The measured latency, or null if none was measured.</param>
    /// <param name="now">The current monotonic time.</param>
    void Succeed(TPermit permit, TimeSpan? latency, TimeSpan now);

    /// <summary>
    /// Reports a timely answer to a ping that shows that the peer is alive, but not that it is healthy. The answer
    /// counts as neither success nor failure.
    /// </summary>
    /// <param name="permit">The permit of the ping.</param>
    /// <param name="latency">The measured latency.</param>
    /// <param name="now">The current monotonic time.</param>
    void ReportAlive(TPermit permit, TimeSpan latency, TimeSpan now);

    /// <summary>Reports a failure: too many of the messages sent before the marker were lost.</summary>
    /// <param name="permit">The permit of the marker.</param>
    /// <param name="latency">The measured latency, or null if the peer did not answer.</param>
    /// <param name="now">The current monotonic time.</param>
    void FailByLoss(TPermit permit, TimeSpan? latency, TimeSpan now);

    /// <summary>Reports a failure: the peer did not answer in time.</summary>
    /// <param name="permit">The permit of the ping or marker.</param>
    /// <param name="waited">How long the link waited for an answer.</param>
    /// <param name="now">The current monotonic time.</param>
    void FailBySilence(TPermit permit, TimeSpan waited, TimeSpan now);

    /// <summary>Gives a permit back to the circuit, as neither success nor failure.</summary>
    /// <param name="permit">The permit of the ping or marker.</param>
    /// <param name="now">The current monotonic time.</param>
    void Ignore(TPermit permit, TimeSpan now);

    /// <summary>
    /// Reports an answer that has no permit, for example because its deadline has already passed. The answer gives a
    /// latency sample, but counts as neither success nor failure.
    /// </summary>
    /// <param name="latency">The measured latency, or null if none was measured.</param>
    /// <param name="now">The current monotonic time.</param>
    void Late(TimeSpan? latency, TimeSpan now);

    /// <summary>
    /// Reports that the peer answered a ping that had no permit. The answer may make an open circuit half-open early.
    /// </summary>
    /// <param name="generation">The circuit's generation when the ping was sent.</param>
    /// <param name="now">The current monotonic time.</param>
    void Answer(long generation, TimeSpan now);

    /// <summary>Reports whether a bulk message arrived.</summary>
    /// <param name="arrived">True if the message arrived, false if it was lost.</param>
    /// <param name="now">The current monotonic time.</param>
    void CountBulk(bool arrived, TimeSpan now);

    /// <summary>Tells the circuit how often the link currently sends markers.</summary>
    /// <param name="interval">The time between two markers while messages are unacknowledged.</param>
    void MarkersEvery(TimeSpan interval);

    /// <summary>Reports that the peer's process has restarted.</summary>
    /// <param name="isTrusted">
    /// True for an ordinary restart, which invalidates the outstanding permits. False if the peer has restarted twice
    /// in a short time. The permits then stay valid, so unanswered probes still count as failures.
    /// </param>
    /// <param name="now">The current monotonic time.</param>
    void Renew(bool isTrusted, TimeSpan now);

    /// <summary>
    /// Reports a failure: the peer answered that its target actor has stopped processing its mailbox.
    /// </summary>
    void FailByStuckTarget(TPermit permit, TimeSpan? latency, TimeSpan now);

    /// <summary>Discards the latencies so far. The timeout stays until there are enough new ones.</summary>
    void ForgetLatencies();

    /// <summary>Reports that a ping without a permit got no answer in time. That is not an outcome.</summary>
    void OnPingUnanswered(TimeSpan now);
}
