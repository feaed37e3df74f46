using Akka.Event;
using CretoAkka.Core.Queues;
using CretoAkka.Payloads;

namespace CretoAkka.References;

/// <summary>
/// Keeps each <see cref="WatchNotice"/> for one peer until it has arrived, or its process is replaced. Used only by the
/// circuit's actor.
/// </summary>
/// <remarks>
/// Notices wait here and not in the queue, where they would expire or displace messages. The report of an end also
/// waits until all earlier messages have ended, because the sender's last ones may be of any class.
/// </remarks>
internal sealed class WatchNotices
{
    // A peer can cause reports about tokens that never existed.
    private const int MaxWaiting = 100_000;
    private const int MaxQueued = 256;

    private readonly Dictionary<long, Queue<(WatchNotice Notice, ulong Token, long After)>> _byProcess = [];
    private int _waiting;
    private int _queued;

    public bool IsEmpty => _waiting == 0;

    public bool IsFull => _waiting >= MaxWaiting;

    /// <summary>Asks a process to report the end of one of its senders.</summary>
    public void Request(ulong token, long process) => Add(new(HasEnded: false), token, process, after: 0);

    /// <summary>Reports the end of a sender, behind the first <paramref name="after"/> messages of the queue.</summary>
    public void Report(TokenEnded ended, long after) => Add(new(HasEnded: true), ended.Token, ended.Process, after);

    /// <summary>Returns the next notice for a process that may enter the queue now.</summary>
    public (WatchNotice Notice, Route Route)? Take(long process, OutboundQueue<Outgoing> queue)
    {
        if (_queued == MaxQueued
            || _byProcess.GetValueOrDefault(process) is not { Count: > 0 } notices
            || queue.HasPendingAmongFirst(notices.Peek().After))
            return null;
        var (notice, token, _) = notices.Dequeue();
        (_waiting, _queued) = (_waiting - 1, _queued + 1);
        return (notice, new(Origin: null, token) { Process = process });
    }

    /// <summary>Handles the end of a notice in the queue. One that was dropped is sent again.</summary>
    public void OnEnded(WatchNotice notice, Route route, PendingOutcome outcome)
    {
        _queued--;
        if (outcome is PendingOutcome.Expired or PendingOutcome.Overflowed)
            Add(notice, route.To, route.Process, after: 0);
    }

    /// <summary>Discards the notices for all other processes.</summary>
    public void KeepOnly(long process)
    {
        foreach (var (other, notices) in _byProcess.Where(pair => pair.Key != process))
        {
            _waiting -= notices.Count;
            _byProcess.Remove(other);
        }
    }

    private void Add(WatchNotice notice, ulong token, long process, long after)
    {
        if (!_byProcess.TryGetValue(process, out var notices))
            _byProcess[process] = notices = [];
        notices.Enqueue((notice, token, after));
        _waiting++;
    }
}

/// <summary>Tells a circuit that a sender of this node has ended, which a process of its peer watches.</summary>
internal sealed record TokenEnded(ulong Token, long Process) : ILocalMessage, IDeadLetterSuppression;
