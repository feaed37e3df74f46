using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using CretoAkka.Core.Circuits;

namespace CretoAkka.Core.Links;

/// <summary>
/// The peer's circuit as an <see cref="OutboundLink{TItem, TPermit}"/> uses it: the link asks it for permits and
/// reports outcomes to it. Implement it to connect a link to your own circuit.
/// </summary>
/// <typeparam name="TPermit">The permit that an outcome returns to the circuit.</typeparam>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface ICircuitDoor<TPermit>
{
    /// <summary>The current circuit.</summary>
    Circuit Circuit { get; }

    /// <summary>The timeout in force for the peer. It may adapt to the peer's latency.</summary>
    TimeSpan Timeout { get; }

    /// <summary>
    /// How long the circuit stays open when it opens for the first time, see <see cref="CircuitPolicy.OpenTimeout"/>.
    /// </summary>
    TimeSpan OpenTimeout { get; }

    /// <summary>Asks for a permit to send a ping or a marker.</summary>
    /// <param name="now">The current monotonic time.</param>
    /// <param name="patience">How long the peer may take to answer.</param>
    /// <param name="permit">The permit, if there is one.</param>
    /// <returns>Whether there is a permit.</returns>
    bool TryAdmit(TimeSpan now, TimeSpan patience, [MaybeNullWhen(false)] out TPermit permit);

    /// <summary>Reports a success: the peer answered in time.</summary>
    /// <param name="permit">The permit of the ping or marker.</param>
    /// <param name="latency">The measured latency; null if there is none.</param>
    /// <param name="now">The current monotonic time.</param>
    void Succeed(TPermit permit, TimeSpan? latency, TimeSpan now);

    /// <summary>
    /// Reports that the peer answered in time, but that this only shows that it is alive. It counts as neither success
    /// nor failure.
    /// </summary>
    /// <param name="permit">The permit of the ping.</param>
    /// <param name="latency">The measured latency.</param>
    /// <param name="now">The current monotonic time.</param>
    void Hear(TPermit permit, TimeSpan latency, TimeSpan now);

    /// <summary>Reports a failure: too many of the messages that were sent before had not arrived.</summary>
    /// <param name="permit">The permit of the marker.</param>
    /// <param name="latency">The measured latency; null if the peer did not answer.</param>
    /// <param name="now">The current monotonic time.</param>
    void FailByLoss(TPermit permit, TimeSpan? latency, TimeSpan now);

    /// <summary>Reports a failure: the peer did not answer in time.</summary>
    /// <param name="permit">The permit of the ping or marker.</param>
    /// <param name="waited">How long the link waited for an answer.</param>
    /// <param name="now">The current monotonic time.</param>
    void FailBySilence(TPermit permit, TimeSpan waited, TimeSpan now);

    /// <summary>Returns a permit with an outcome that says nothing about the peer.</summary>
    /// <param name="permit">The permit of the ping or marker.</param>
    /// <param name="now">The current monotonic time.</param>
    void Ignore(TPermit permit, TimeSpan now);

    /// <summary>
    /// Reports an answer that came after the failure was reported, or that needed no permit. It gives a latency, but
    /// counts as neither success nor failure.
    /// </summary>
    /// <param name="latency">The measured latency; null if there is none.</param>
    /// <param name="now">The current monotonic time.</param>
    void Late(TimeSpan? latency, TimeSpan now);

    /// <summary>
    /// Reports that the peer answered a ping that had no permit. An open circuit may become half-open early because of
    /// this.
    /// </summary>
    /// <param name="generation">The circuit's generation when the ping was sent.</param>
    /// <param name="now">The current monotonic time.</param>
    void Answer(long generation, TimeSpan now);

    /// <summary>Reports what happened to a bulk message.</summary>
    /// <param name="arrived">Whether it arrived. If not, it was lost.</param>
    /// <param name="now">The current monotonic time.</param>
    void CountBulk(bool arrived, TimeSpan now);

    /// <summary>Announces the current interval between markers.</summary>
    /// <param name="interval">The interval.</param>
    void MarkersEvery(TimeSpan interval);

    /// <summary>Reports that the peer's process has restarted.</summary>
    /// <param name="isTrusted">
    /// Whether outstanding permits become void. False if the peer had already restarted shortly before: its unanswered
    /// probes then count.
    /// </param>
    /// <param name="now">The current monotonic time.</param>
    void Renew(bool isTrusted, TimeSpan now);

    /// <summary>Reports a failure: the peer answered that its target actor takes no messages.</summary>
    internal void FailByStuckTarget(TPermit permit, TimeSpan? latency, TimeSpan now) =>
        FailByLoss(permit, latency, now);
}
