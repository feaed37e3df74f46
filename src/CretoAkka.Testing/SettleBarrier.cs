using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Akka.Actor;
using CretoAkka.Circuits;

namespace CretoAkka.Testing;

/// <summary>
/// Waits until all actors of a node have handled their pending messages, by sending each actor one more message and
/// awaiting the answer.
/// </summary>
internal static class SettleBarrier
{
    private const int TimeoutSeconds = 20;
    private static readonly string[] Helpers =
    [
        "/user/creto/latency", "/user/creto/fallback", "/user/creto/remote", "/user/creto/primary",
        "/user/creto/checks",
    ];

    // Caches the references of the helper actors, because an actor selection by path takes several messages and a known
    // reference takes only one.
    private static readonly ConditionalWeakTable<PeerCircuits, ConcurrentDictionary<string, IActorRef>> Found = [];

    /// <summary>Sends a request to each circuit, to each helper actor, and to the given other actors.</summary>
    /// <returns>An action that blocks until all have answered.</returns>
    public static Action Ask(PeerCircuits circuits, IReadOnlyCollection<ICanTell> others)
    {
        var peers = circuits.PeerNames;
        var left = new CountdownEvent(peers.Count + Helpers.Length + others.Count + 1);
        var found = Found.GetOrCreateValue(circuits);
        var answers = new RecordingRef(circuits.ActorSystem, answer =>
        {
            if (answer is ActorIdentity { MessageId: string path, Subject: { } helper })
                found[path] = helper;
            left.Signal();
        });
        // Use GetTimeout, not GetStats. GetStats applies elapsed time, and so could itself make an open circuit
        // half-open. That would hide from the test whether the circuit's own timer works.
        foreach (var peer in peers)
            circuits.Supervisor.Tell(new CircuitProtocol.GetTimeout(peer), answers);
        // The supervisor may still have a message for a peer that it has not added yet. Wait for the supervisor too, so
        // that the next round includes that peer.
        circuits.Supervisor.Tell(new Identify(left), answers);
        foreach (var path in Helpers)
        {
            ICanTell? helper = found.GetValueOrDefault(path);
            (helper ?? circuits.ActorSystem.ActorSelection(path)).Tell(new Identify(path), answers);
        }
        foreach (var other in others)
            other.Tell(new Identify(left), answers);
        return () =>
        {
            using (left)
            {
                CircuitAssertionException.ThrowUnless(
                    left.Wait(TimeSpan.FromSeconds(TimeoutSeconds)),
                    FormattableString.Invariant($"{left.CurrentCount} actors did not answer in {TimeoutSeconds} s."));
            }
        };
    }
}
