using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Links;

/// <summary>
/// Sends the most important messages at a limited rate while the circuit is not closed. With it, a healthy peer whose
/// circuit an operator holds open keeps up with its protocol. Not thread-safe.
/// </summary>
internal sealed class OpenCircuitSender<TItem>(LinkCircuit circuit, IPeerWay<TItem> transport)
{
    private TricklePace _pace = new(circuit.Policy.ProbeInterval);

    // The marker of the last batch. Its acknowledgement shows what arrived, but counts as neither success nor failure,
    // because it has no permit.
    private long _marker;

    /// <summary>The number of messages that were sent while the circuit was not closed.</summary>
    public long Messages { get; private set; }

    /// <summary>Starts with a full allowance, because a closed circuit has opened.</summary>
    public void Reset() => _pace = new(circuit.Policy.ProbeInterval);

    public void EndSession() => _marker = 0;

    public void OnPeerActivity() => _pace = _pace.Heard();

    public void OnSettled(in SettledMarker marker, TimeSpan now)
    {
        if (marker.Number == _marker && marker.Outcome != MarkerOutcome.Loss)
            _pace = _pace.Acknowledged(_pace.Frame, now);
    }

    /// <summary>Adds the messages of frames to <see cref="Messages"/>.</summary>
    public void Count(List<LinkFrame<TItem>>? frames) => Messages += frames?.Sum(f => f.Messages.Length) ?? 0;

    /// <summary>Returns when <see cref="Send"/> has something to do; null if nothing waits.</summary>
    public TimeSpan? NextDue(FrameBuilder<TItem> session, TimeSpan now) => HasWork(session) ? _pace.NextAt(now) : null;

    /// <summary>Sends as many batches as the rate limit allows. Each ends with a marker.</summary>
    public void Send(FrameBuilder<TItem> session, TimeSpan now)
    {
        while (transport.IsUp && HasWork(session) && _pace.Allowance(now) is > 0 and var allowance)
        {
            var frames = session.BuildBatch(Math.Min(allowance, circuit.Policy.Session.FrameBytes), now, out var bytes);
            if (frames.Count == 0 && !NeedsMarker(session))
                continue;
            _marker = session.Mark(frames, circuit.Timeout, now);
            _pace = _pace.Sent(bytes, now);
            Count(frames);
            foreach (var frame in frames)
                transport.Tell(frame);
        }
    }

    private bool HasWork(FrameBuilder<TItem> session) => session.HasBatch || NeedsMarker(session);

    // A circuit that an operator holds open has no probes, nor has one whose peer's target is stuck. Without this
    // marker, lost messages or the target's recovery would never be noticed.
    private bool NeedsMarker(FrameBuilder<TItem> session) => session.Markers.Log.Waiting == 0
        && (session.Mailbox == MailboxState.Stuck
            || (circuit.Mode == CircuitMode.ForcedOpen
                && (session.HasUnacknowledged || session.Mailbox == MailboxState.Full)));
}
