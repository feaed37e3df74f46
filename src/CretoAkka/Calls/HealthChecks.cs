using Akka.Actor;
using CretoAkka.AkkaInternals;
using CretoAkka.Gates;
using CretoAkka.Peers;

namespace CretoAkka.Calls;

/// <summary>Starts and ends the health checks of peers. Thread-safe.</summary>
internal sealed class HealthChecks(PeerTable peers, CallRunner calls, IActorRef supervisor)
{
    private readonly CheckActors _actors = new(supervisor);

    /// <inheritdoc cref="PeerCircuits.SetHealthCheck"/>
    public void Set(PeerId peer, Func<CancellationToken, Task<bool>>? check)
    {
        var gate = peers.Hold(peer);
        if (check is not null && gate.Peer.IsPinged)
            throw new ArgumentException(
                $"Peer '{peer}' has a session, so the library pings it and it needs no health check.", nameof(peer));
        Set(gate, check is null ? null : () => new FunctionCheckRun(check));
    }

    /// <summary>
    /// Sets the health check of a known peer. Unlike the other overload, this one does not protect a peer that was
    /// added on first use from eviction.
    /// </summary>
    public void Set(CircuitGate gate, Func<ICheckRun>? check)
    {
        if (check is not null && gate.Peer.HealthCheck is { } running)
        {
            running.Begin = check;
            return;
        }
        var actor = check is null ? null : _actors.TryCreate(HealthCheckActor.Props(gate, peers, calls));
        gate.Peer.HealthCheck = actor is null ? null : new(check!, actor);
        actor?.Tell(new HealthCheckActor.Begin(), ActorRefs.NoSender);
    }
}
