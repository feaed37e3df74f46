using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Tests.Links;

/// <summary>A link of the current wire version, whose peer a test can control.</summary>
public abstract class OrderedLinkWorld : LinkWorld
{
    protected const int Kilobyte = 1024;

    protected OrderedLinkWorld(
        int windowMessages = 2048,
        int windowBytes = 128 * Kilobyte,
        SessionPolicy? session = null,
        QueuePolicy? bounds = null)
        : this(new OrderedPeer(), windowMessages, windowBytes, session, bounds)
    {
    }

    private OrderedLinkWorld(
        OrderedPeer peer, int windowMessages, int windowBytes, SessionPolicy? session, QueuePolicy? bounds)
        : base(peer, windowMessages, windowBytes, probeInterval: null, session, bounds) => Peer = peer;

    private protected OrderedPeer Peer { get; }

    /// <summary>
    /// Opens the session, lets the peer acknowledge its first marker, and forgets the trace and the frames so far.
    /// </summary>
    protected void Open()
    {
        Advance();
        Welcome();
        Acknowledge();
        Frames.Clear();
        Trace();
    }

    /// <summary>Lets time pass while the peer acknowledges ten times per second.</summary>
    protected void Exchange(TimeSpan length)
    {
        for (var end = Now + length; Now < end;)
        {
            Pass(T / 10);
            Peer.ReadMailbox(Now);
            Acknowledge();
        }
    }

    /// <summary>Stops the target with a message in its mailbox, and waits until that has opened the circuit.</summary>
    protected void TripByTarget()
    {
        Peer.Target.IsPaused = true;
        Send("blocks the target");
        while (Circuit.State != CircuitState.Open)
            Exchange(T / 10);
        Frames.Clear();
        Trace();
    }

    /// <summary>Returns the messages that were sent in the stream of a class.</summary>
    protected IEnumerable<string> SentAs(MessageClass of) =>
        Frames.Where(frame => frame.Position!.Class == of)
            .SelectMany(frame => frame.Messages)
            .Select(message => message.Item);

    protected static IEnumerable<string> Many(int count, string prefix = "") =>
        Enumerable.Range(1, count).Select(i => $"{prefix}{i}");
}
