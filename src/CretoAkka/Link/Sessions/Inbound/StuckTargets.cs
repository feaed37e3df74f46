using System.Runtime.CompilerServices;
using Akka.Actor;
using CretoAkka.AkkaInternals;
using CretoAkka.Gates;

namespace CretoAkka.Sessions.Inbound;

/// <summary>Tells this node's health check which of its target actors are stuck. Thread-safe.</summary>
/// <remarks>
/// Sessions only report suspects, and each query reads the mailbox again. So the answer stays right when the session
/// that noticed the actor has ended.
/// </remarks>
internal sealed class StuckTargets(NodeClock clock)
{
    private readonly ConditionalWeakTable<IActorRef, Suspect> _suspects = [];

    /// <summary>The paths of the actors that are stuck now.</summary>
    public IReadOnlyList<string> Paths =>
    [
        .. _suspects
            .Where(pair => pair.Value.StuckAt <= clock.Now && pair.Value.HasTakenNothing(pair.Key))
            .Select(pair => pair.Key.Path.ToStringWithoutAddress()).Order(StringComparer.Ordinal),
    ];

    /// <summary>Records that an actor with waiting messages is stuck, unless it takes one before a time.</summary>
    public void Observe(IActorRef target, TimeSpan stuckAt)
    {
        if (_suspects.TryGetValue(target, out var known) && known.StuckAt <= stuckAt && known.HasTakenNothing(target))
            return;
        if (LiveActor.Of(target) is { } actor && actor.ReadMailbox() is { Waiting: > 0 } reading)
            _suspects.AddOrUpdate(target, new(actor, reading.Taken, stuckAt));
    }

    private sealed record Suspect(LiveActor Actor, int Taken, TimeSpan StuckAt)
    {
        public bool HasTakenNothing(IActorRef target) =>
            Actor.IsStill(target) && Actor.ReadMailbox() is { Waiting: > 0 } now && now.Taken == Taken;
    }
}
