using System.Globalization;
using CretoAkka.Core.Queues;
using CretoAkka.Simulation.Engine;

namespace CretoAkka.Simulation.Links;

/// <summary>
/// Counts the messages for a peer independently of the queue. Ends the run if a message is lost, gets two outcomes, or
/// counts as delivered without having arrived.
/// </summary>
internal sealed class MessageBooks(string link, QueuePolicy policy)
{
    private readonly long[] _ended = new long[Enum.GetValues<PendingOutcome>().Length];
    private readonly long[] _lastSent = new long[3];
    private long _accepted;
    private long _allEnded;
    private (int Waiting, long Accepted, long Ended) _checked = (-1, 0, 0);

    /// <summary>Whether the peer is Byzantine: it may acknowledge messages that it never received.</summary>
    public bool IsPeerLying { get; set; }

    /// <summary>How many messages ended with an outcome.</summary>
    public long this[PendingOutcome outcome] => _ended[(int)outcome];

    /// <summary>Records an accepted message.</summary>
    public void Accepted(Pending<Parcel> message)
    {
        _accepted++;
        message.Item.MayOvertake = message.Position != message.Sequence;
    }

    /// <summary>Records and checks the outcome of a message.</summary>
    public void Ended(Pending<Parcel> message, PendingOutcome outcome)
    {
        var parcel = message.Item;
        ViolationException.Unless(
            parcel.Outcome is null, "I6", $"{Name(parcel)} ended as {parcel.Outcome} and again as {outcome}");
        parcel.Outcome = outcome;
        _ended[(int)outcome]++;
        _allEnded++;
        ViolationException.Unless(
            outcome != PendingOutcome.Delivered || IsPeerLying || parcel.Deliveries > 0, "I6",
            $"{Name(parcel)} counts as delivered, but its target never received it");
    }

    /// <summary>Checks that the messages of each class are first sent in the order in which they were queued.</summary>
    public void Sent(Parcel parcel, MessageClass of, bool isInTurn)
    {
        if (isInTurn && !parcel.MayOvertake)
        {
            ViolationException.Unless(
                parcel.Number > _lastSent[of.Index], "queues", $"{Name(parcel)} overtakes one that came before it");
            _lastSent[of.Index] = parcel.Number;
        }
        parcel.MayOvertake = true;
    }

    /// <summary>Checks that the queue's counters match these counts, and that the queue is within its limits.</summary>
    public void Check(OutboundQueue<Parcel> queue)
    {
        if (_checked == (queue.Count, _accepted, _allEnded))
            return; // Nothing has changed since the last check.
        _checked = (queue.Count, _accepted, _allEnded);
        var ledger = queue.Ledger;
        ViolationException.Unless(
            ledger.Accepted == _accepted && ledger.Balances && ledger.Ended == _allEnded, "I6",
            $"{link}: {_accepted} accepted, {_allEnded} ended; the queue says {ledger}");
        ViolationException.Unless(
            IsWithin(queue.Stats(MessageClass.Critical))
            && IsWithin(queue.Stats(MessageClass.Normal))
            && IsWithin(queue.Stats(MessageClass.Bulk)), "I4", $"the queue of {link} is too long");
    }

    /// <summary>Checks that every accepted message has ended.</summary>
    public void CheckAllEnded() => ViolationException.Unless(
        _accepted == _allEnded, "I6", $"{link}: {_accepted} accepted, {_allEnded} ended, and there is no more to come");

    private bool IsWithin(in ClassStats stats) =>
        stats.Waiting <= policy.MaxCount && stats.WaitingBytes <= policy.MaxBytes;

    private string Name(Parcel parcel) =>
        string.Create(CultureInfo.InvariantCulture, $"{link}: message {parcel.Number} ({parcel.Message})");
}
