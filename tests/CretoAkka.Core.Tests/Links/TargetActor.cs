using CretoAkka.Core.Mailboxes;

namespace CretoAkka.Core.Tests.Links;

/// <summary>
/// The actor to which an <see cref="LinkPeer"/> delivers: a mailbox that a test can stop and start.
/// </summary>
internal sealed class TargetActor
{
    private readonly Queue<(string Message, long Delivery)> _mailbox = [];

    public bool Exists { get; set; } = true;

    /// <summary>Whether messages stay in the mailbox until the test has them processed.</summary>
    public bool IsPaused { get; set; }

    /// <summary>The messages that have left the mailbox.</summary>
    public List<string> Processed { get; } = [];

    public MailboxReading Reading => new(Processed.Count, _mailbox.Count);

    public void Tell(string message, long delivery) => _mailbox.Enqueue((message, delivery));

    /// <summary>
    /// Processes the next message, and returns its delivery number. Returns null if the mailbox is empty.
    /// </summary>
    public long? ProcessNext()
    {
        if (!_mailbox.TryDequeue(out var next))
            return null;
        Processed.Add(next.Message);
        return next.Delivery;
    }
}
