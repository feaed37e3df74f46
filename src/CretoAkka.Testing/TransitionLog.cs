using System.Collections.Concurrent;
using Akka.Actor;
using CretoAkka.Core.Circuits;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Testing;

/// <summary>
/// Records the state changes of all circuits, and asserts them. Get it from <see cref="VirtualCircuits.Transitions"/>.
/// Not thread-safe.
/// </summary>
public sealed class TransitionLog
{
    private readonly ConcurrentQueue<ObservedTransition> _seen = [];
    private readonly Dictionary<PeerId, int> _expected = [];
    private readonly Action _settle;

    internal TransitionLog(ActorSystem system, VirtualTime time, Action settle)
    {
        _settle = settle;
        var recorder = new RecordingRef(system, message =>
        {
            if (ObservedTransition.Of(message, time.Elapsed) is { } transition)
                _seen.Enqueue(transition);
        });
        system.EventStream.Subscribe(recorder, typeof(IEvent));
    }

    /// <summary>
    /// All state changes so far, in order. Reading this property first waits until the circuits have handled all their
    /// messages.
    /// </summary>
    public IReadOnlyList<ObservedTransition> All
    {
        get
        {
            _settle();
            return [.. _seen];
        }
    }

    /// <summary>Returns the state changes of one peer so far, in order.</summary>
    public IReadOnlyList<ObservedTransition> Of(PeerId peer) => [.. All.Where(t => t.Peer == peer)];

    /// <summary>Asserts the states that a peer's circuit has entered since the previous call for this peer.</summary>
    /// <param name="peer">The peer whose circuit is checked.</param>
    /// <param name="states">
    /// All states that the circuit must have entered, in order. Pass no states to assert that the circuit has not
    /// changed.
    /// </param>
    /// <returns>The state changes, with their times and causes.</returns>
    /// <exception cref="CircuitAssertionException">
    /// The circuit entered other states. The message lists them.
    /// </exception>
    public IReadOnlyList<ObservedTransition> Expect(PeerId peer, params CircuitState[] states)
    {
        var all = Of(peer);
        IReadOnlyList<ObservedTransition> fresh = [.. all.Skip(_expected.GetValueOrDefault(peer))];
        CircuitAssertionException.ThrowUnless(
            fresh.Select(t => t.To).SequenceEqual(states),
            $"Expected changes of the circuit of {peer}: {Text(states)}. Actual changes: {Text(fresh)}.");
        _expected[peer] = all.Count;
        return fresh;
    }

    private static string Text<T>(IReadOnlyCollection<T> items) =>
        items.Count == 0 ? "none" : string.Join(", ", items);
}

/// <summary>A state change of a circuit. Immutable.</summary>
/// <param name="At">When the state changed, in virtual time since the start.</param>
/// <param name="Peer">The peer whose circuit changed.</param>
/// <param name="To">The new state.</param>
/// <param name="Cause">The cause of the change.</param>
/// <param name="Stats">The statistics of the circuit at that time.</param>
public sealed record ObservedTransition(
    TimeSpan At, PeerId Peer, CircuitState To, TransitionCause Cause, CircuitStats Stats)
{
    /// <inheritdoc/>
    public override string ToString() => $"{To} because of {Cause} at {At}";

    internal static ObservedTransition? Of(object message, TimeSpan at) => message switch
    {
        CircuitOpened m => new(at, m.Peer, CircuitState.Open, m.Cause, m.Stats),
        CircuitHalfOpened m => new(at, m.Peer, CircuitState.HalfOpen, m.Cause, m.Stats),
        CircuitClosed m => new(at, m.Peer, CircuitState.Closed, m.Cause, m.Stats),
        _ => null,
    };
}
