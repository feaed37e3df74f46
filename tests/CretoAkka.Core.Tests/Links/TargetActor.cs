using CretoAkka.Core.Links.Inbound;
using CretoAkka.Core.Mailboxes;

namespace CretoAkka.Core.Tests.Links;

/// <summary>
/// The actor to which a <see cref="LinkPeer"/> delivers: a mailbox that a test can stop and start.
/// </summary>
internal sealed class TargetActor : ITargetActor
{
    private readonly Queue<(string Message, long? Delivery)> _mailbox = [];

    public bool Exists { get; set; } = true;

    /// <summary>Whether messages stay in the mailbox until the test has them processed.</summary>
    public bool IsPaused { get; set; }

    /// <summary>The messages that have left the mailbox.</summary>
    public List<string> Processed { get; } = [];

    public bool HasStopped => false;

    public bool MayReorder => false;

    public MailboxReading? ReadMailbox() => Exists ? new(Processed.Count, _mailbox.Count) : null;

    public void ReportStuck(TimeSpan now) => Assert.NotEmpty(_mailbox);

    public void ReportFlood(int waiting, TimeSpan now) => Assert.InRange(waiting, 0, _mailbox.Count);

    public void ExpectProgress(TimeSpan by)
    {
    }

    public void Tell(string message, long? delivery) => _mailbox.Enqueue((message, delivery));

    /// <summary>Processes the next message, if there is one, and gives the number that it must confirm.</summary>
    public bool TryProcess(out long? delivery)
    {
        var hasMessage = _mailbox.TryDequeue(out var next);
        if (hasMessage)
            Processed.Add(next.Message);
        delivery = next.Delivery;
        return hasMessage;
    }
}
