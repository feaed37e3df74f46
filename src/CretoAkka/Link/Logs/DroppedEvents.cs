using Akka.Actor;
using Akka.Event;
using CretoAkka.Gates;
using CretoAkka.Payloads;

namespace CretoAkka.Logs;

/// <summary>Publishes Akka's <see cref="Dropped"/> events at a limited rate. Thread-safe.</summary>
internal sealed class DroppedEvents(ActorSystem system, NodeClock clock)
{
    /// <summary>Further events of a second are suppressed, and the next published event states their number.</summary>
    public const int MaxPerSecond = 100;

    private readonly Lock _lock = new();
    private TimeSpan _secondEnds;
    private int _published;
    private long _suppressed;

    /// <summary>Publishes a <see cref="Dropped"/> event for a message, unless the rate limit is reached.</summary>
    /// <remarks>The message may be an <see cref="Outgoing"/>, which is then read only if it gets an event.</remarks>
    public void Publish(object message, string reason, IActorRef circuit)
    {
        long more;
        lock (_lock)
        {
            var now = clock.Now;
            if (now >= _secondEnds)
                (_secondEnds, _published) = (now + TimeSpan.FromSeconds(1), 0);
            if (_published == MaxPerSecond)
            {
                _suppressed++;
                return;
            }
            _published++;
            (more, _suppressed) = (_suppressed, 0);
        }
        if (more > 0)
            reason = FormattableString.Invariant($"{reason} Before it, {more} were dropped without an event.");
        message = (message as Outgoing)?.Message ?? message;
        // Akka adds the full stop.
        system.EventStream.Publish(new Dropped(message, reason.TrimEnd('.'), system.DeadLetters, circuit));
    }
}
