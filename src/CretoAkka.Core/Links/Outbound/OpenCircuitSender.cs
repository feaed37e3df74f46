using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Links.Outbound;

/// <summary>
/// Sends the most important messages at a limited rate while the circuit is open or half-open. This lets a healthy peer
/// keep up with its protocol while an operator holds its circuit open. Not thread-safe.
/// </summary>
internal sealed class OpenCircuitSender<TItem>(LinkCircuit circuit, ILinkTransport<TItem> transport)
{
    private OpenRateLimit _pace = new(circuit.Policy.ProbeInterval);

    // The number of the last batch's marker. The marker's acknowledgement shows which messages arrived. The marker has
    // no permit, so it counts as neither success nor failure.
    private long _marker;
    private TimeSpan _markedAt;

    /// <summary>The number of messages that were sent while the circuit was not closed.</summary>
    public long Messages { get; private set; }

    /// <summary>Restores the full send allowance. Call it when a closed circuit opens.</summary>
    public void Reset() => _pace = new(circuit.Policy.ProbeInterval);

    public void EndSession() => _marker = 0;

    public void OnPeerActivity() => _pace = _pace.OnPeerActivity();

    public void OnSettled(in SettledMarker marker, TimeSpan now)
    {
        if (marker.Number == _marker && marker.Outcome != MarkerOutcome.Loss)
            _pace = _pace.Acknowledged(_pace.Frame, now);
    }

    /// <summary>Adds the number of messages in the given frames to the <see cref="Messages"/> counter.</summary>
    public void Count(List<LinkFrame<TItem>>? frames) => Messages += frames?.Sum(f => f.Messages.Length) ?? 0;

    /// <summary>
    /// Returns the time at which <see cref="Send"/> can send next, or null if there is nothing to send.
    /// </summary>
    public TimeSpan? NextDue(FrameBuilder<TItem> session, TimeSpan now) =>
        WorkDueAt(session) is { } due ? Times.Max(due, _pace.NextAt(now)) : null;

    /// <summary>Sends as many batches as the rate limit allows. Each batch ends with a marker.</summary>
    public void Send(FrameBuilder<TItem> session, TimeSpan now)
    {
        while (transport.IsUp && WorkDueAt(session) <= now && _pace.Allowance(now) is > 0 and var allowance)
        {
            var (room, bytes) = (Math.Min(allowance, circuit.Policy.Session.FrameBytes), 0);
            var frames = circuit.HoldsMessages ? [] : session.BuildBatch(room, now, out bytes);
            if (frames.Count == 0 && !Times.IsDue(MarkerDueAt(session), now))
                continue;
            (_marker, _markedAt) = (session.Mark(frames, circuit.Timeout, now), now);
            _pace = _pace.Sent(bytes, now);
            Count(frames);
            foreach (var frame in frames)
                transport.Tell(frame);
        }
    }

    private TimeSpan? WorkDueAt(FrameBuilder<TItem> session) =>
        session.HasBatch && !circuit.HoldsMessages ? TimeSpan.Zero : MarkerDueAt(session);

    // Returns when to send a marker even if there is no message to send. No probes are sent while the circuit is forced
    // open, or while it is open because of calls or a stuck target. This marker is then the only way to learn that
    // messages were lost or that the target has recovered. Calls that time out make the marker's deadline long, so a
    // lost marker is then repeated before it.
    private TimeSpan? MarkerDueAt(FrameBuilder<TItem> session)
    {
        var isNeeded = session.Mailbox == MailboxState.Stuck
            || ((circuit.Mode == CircuitMode.ForcedOpen || circuit.SendsFreely)
                && (session.HasUnacknowledged || session.Mailbox == MailboxState.Full));
        return !isNeeded ? null
            : session.Markers.Pending.Waiting == 0 ? TimeSpan.Zero
            : circuit.SendsFreely ? _markedAt + circuit.Policy.ProbeInterval
            : null;
    }
}
