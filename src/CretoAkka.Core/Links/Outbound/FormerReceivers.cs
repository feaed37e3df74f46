using CretoAkka.Core.Queues;

namespace CretoAkka.Core.Links.Outbound;

/// <summary>
/// Remembers which process may already have each message that a new session sends again. A peer can return to an older
/// process that still runs, and that process must not get a message twice. Not thread-safe.
/// </summary>
internal sealed class FormerReceivers<TItem>
{
    private readonly List<(long Process, Pending<TItem> Message)> _sent = [];
    private long _receiver;
    private bool _isReplaced;

    /// <summary>Records the unacknowledged messages of the session that ends.</summary>
    public void Add(IEnumerable<Pending<TItem>> messages) =>
        _sent.AddRange(messages.Distinct().Select(message => (_receiver, message)));

    /// <summary>Records that another process has answered, even if it never opens a session.</summary>
    public void OnReplaced() => _isReplaced = true;

    /// <summary>Records a new session. If an older process is back, returns the messages that it may have.</summary>
    public List<Pending<TItem>> Open(long process)
    {
        ForgetEnded();
        var had = _isReplaced ? _sent.FindAll(sent => sent.Process == process) : [];
        _receiver = process;
        _isReplaced = false;
        return [.. had.Select(static sent => sent.Message).Distinct()];
    }

    public void ForgetEnded()
    {
        if (_sent.RemoveAll(static sent => sent.Message.State == PendingState.Ended) > 0)
            _sent.TrimExcess();
    }
}
