using CretoAkka.Core.Queues;
using CretoAkka.Gates;
using CretoAkka.Payloads;

namespace CretoAkka.Sessions;

/// <summary>Says why an accepted message for one peer did not arrive. Used by the actor of its circuit only.</summary>
internal sealed class DropReporter(CircuitGate gate, MessageLog log)
{
    // The message whose end is already reported, with the reason that the peer gave.
    private Outgoing? _notTaken;
    private (PendingOutcome Outcome, string Reason)? _lastLoss;

    private PeerId Peer => gate.Peer.Id;

    /// <summary>Reports a message that has ended, unless that is no loss.</summary>
    public void Ended(Outgoing message, PendingOutcome outcome)
    {
        var isLost = outcome is not (PendingOutcome.Delivered or PendingOutcome.Superseded or PendingOutcome.Forwarded);
        if (outcome == PendingOutcome.Overflowed)
            log.Overflow(Peer, message.Message, WhyLost(outcome), gate.Peer.Actor);
        else if (isLost && !ReferenceEquals(message, _notTaken))
            log.Drop(message.Message, WhyLost(outcome), gate.Peer.Actor);
        _notTaken = null;
    }

    /// <summary>Reports a message that the peer cannot deliver. It ends next.</summary>
    public void NotTaken(Outgoing message, string reason)
    {
        _notTaken = message;
        log.Refuse(Peer, message.Message, reason, gate.Peer.Actor);
    }

    /// <summary>Logs the messages that were pending when the peer was removed or this node stopped.</summary>
    public void EndedTogether(int count, PendingOutcome outcome) =>
        log.Ended(Peer, count, WhyLost(outcome), outcome == PendingOutcome.ShutDown);

    /// <summary>Returns the sentence for an outcome. A full queue needs it for each message, so it is cached.</summary>
    public string WhyLost(PendingOutcome outcome)
    {
        if (_lastLoss?.Outcome != outcome)
            _lastLoss = (outcome, Explain(outcome));
        return _lastLoss.Value.Reason;
    }

    private string Explain(PendingOutcome outcome) => outcome switch
    {
        PendingOutcome.Expired =>
            $"{Peer} did not get it within its Expiry, or creto.circuit-breaker.fallback.max-queue-time.",
        PendingOutcome.Overflowed =>
            $"The queue of {Peer} was full (see creto.circuit-breaker.fallback). The oldest messages"
            + " were dropped, those without a SupersedeKey first. SendAsync waits for room instead.",
        PendingOutcome.Exhausted =>
            $"{Peer} did not acknowledge it, though it was sent as often as"
            + " creto.circuit-breaker.fallback.max-retries allows.",
        PendingOutcome.Removed => $"{Peer} was removed before it had acknowledged it.",
        _ => $"This node stopped before {Peer} had acknowledged it.",
    };
}
