using System.Collections.Concurrent;
using Akka.Actor;
using CretoAkka.AkkaInternals;

namespace CretoAkka.Testing;

/// <summary>
/// Waits until all actors of a node have handled their pending messages, by sending each actor one more message and
/// awaiting the answer.
/// </summary>
internal sealed class SettleBarrier
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(20);

    private readonly ConcurrentDictionary<IActorRef, bool> _awaited = [];
    private readonly TaskCompletionSource _settled = new();
    private readonly IActorRef _supervisor;
    private readonly RecordingRef _answers;

    private SettleBarrier(PeerCircuits circuits)
    {
        _supervisor = circuits.Supervisor;
        _answers = new(circuits.ActorSystem, answer => OnAnswer((IActorRef)((ActorIdentity)answer).MessageId));
    }

    /// <summary>Sends a request to the supervisor, to each of its actors, and to the given other actors.</summary>
    /// <returns>An action that blocks until all have answered or stopped.</returns>
    public static Action Ask(PeerCircuits circuits, IEnumerable<IActorRef> others)
    {
        var barrier = new SettleBarrier(circuits);
        barrier.Request([circuits.Supervisor, .. others]);
        return barrier.Wait;
    }

    // All actors are awaited before the first of them can answer.
    private void Request(IEnumerable<IActorRef> actors)
    {
        foreach (var actor in actors.Where(actor => _awaited.TryAdd(actor, true)).ToList())
            actor.Tell(new Identify(actor), _answers);
    }

    // The supervisor's actors are asked after it has answered, because it may add peers and forward messages.
    private void OnAnswer(IActorRef actor)
    {
        if (actor.Equals(_supervisor))
            Request(LiveActor.Descendants(_supervisor).Select(child => child.Actor));
        if (_awaited.TryRemove(actor, out _) && _awaited.IsEmpty)
            _settled.TrySetResult();
    }

    // Akka answers for an actor that has stopped, but can lose a request that arrives at that very moment.
    private void Wait()
    {
        for (var waited = TimeSpan.Zero; !_settled.Task.Wait(CheckInterval); waited += CheckInterval)
        {
            foreach (var stopped in _awaited.Keys.Where(LiveActor.HasStopped))
                OnAnswer(stopped);
            CircuitAssertionException.ThrowUnless(
                waited < Timeout,
                FormattableString.Invariant($"{_awaited.Count} actors did not answer in {Timeout.TotalSeconds} s."));
        }
    }
}
