using System.Runtime.CompilerServices;
using Akka.Actor;
using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Latency;

namespace CretoAkka;

/// <summary>A handle for the circuit of one peer, for code that uses the same peer often. Thread-safe.</summary>
/// <remarks>
/// Get a handle from <see cref="PeerCircuits.For"/>. The handle refers to the peer by name, so it stays valid if the
/// peer is removed and added again. A <c>default</c> handle belongs to no actor system and cannot be used.
/// </remarks>
public readonly record struct PeerCircuit
{
    private readonly PeerCircuits _circuits;

    internal PeerCircuit(PeerCircuits circuits, PeerId peer) => (_circuits, Peer) = (circuits, peer);

    /// <summary>The name of the peer.</summary>
    public PeerId Peer { get; }

    /// <summary>The state of the circuit.</summary>
    public CircuitState State => Stats.State;

    /// <summary>The state and the counters of the circuit.</summary>
    public CircuitStats Stats => _circuits.Parts.Peers.Peek(Peer).Stats();

    /// <summary>The latest latencies of the peer, and the timeout that applies to its calls now.</summary>
    public LatencyStats Latency => _circuits.Parts.Peers.Peek(Peer).Timeouts.Stats;

    /// <summary>The number of messages that wait for the peer, and the outcomes of earlier messages.</summary>
    public MessageStats Messages => _circuits.GetMessages(Peer);

    /// <summary>Calls the peer if its circuit admits the call. See <c>PeerCircuits.ExecuteAsync</c>.</summary>
    [OverloadResolutionPriority(1)]
    public ValueTask<T> ExecuteAsync<T>(
        Func<CancellationToken, ValueTask<T>> operation,
        CancellationToken cancellationToken = default,
        CallOptions? options = null) =>
        _circuits.ExecuteAsync(Peer, operation, cancellationToken, options);

    /// <summary>Calls the peer if its circuit admits the call. See <c>PeerCircuits.ExecuteAsync</c>.</summary>
    [OverloadResolutionPriority(1)]
    public ValueTask ExecuteAsync(
        Func<CancellationToken, ValueTask> operation,
        CancellationToken cancellationToken = default,
        CallOptions? options = null) =>
        _circuits.ExecuteAsync(Peer, operation, cancellationToken, options);

    /// <summary>Calls the peer if its circuit admits the call. See <c>PeerCircuits.ExecuteAsync</c>.</summary>
    public ValueTask<T> ExecuteAsync<T>(
        Func<CancellationToken, Task<T>> operation,
        CancellationToken cancellationToken = default,
        CallOptions? options = null) =>
        _circuits.ExecuteAsync(Peer, operation, cancellationToken, options);

    /// <summary>Calls the peer if its circuit admits the call. See <c>PeerCircuits.ExecuteAsync</c>.</summary>
    public ValueTask ExecuteAsync(
        Func<CancellationToken, Task> operation,
        CancellationToken cancellationToken = default,
        CallOptions? options = null) =>
        _circuits.ExecuteAsync(Peer, operation, cancellationToken, options);

    /// <inheritdoc cref="PeerCircuits.Send"/>
    public void Send(object payload, MessageTraits? traits = null) => _circuits.Send(Peer, payload, traits);

    /// <inheritdoc cref="PeerCircuits.SendAsync(PeerId, object, MessageTraits, CancellationToken)"/>
    public ValueTask SendAsync(
        object payload, MessageTraits? traits = null, CancellationToken cancellationToken = default) =>
        _circuits.SendAsync(Peer, payload, traits, cancellationToken);

    /// <summary>The actor of the circuit. See <see cref="PeerCircuits.GetActor(PeerId)"/>.</summary>
    public IActorRef Actor => _circuits.GetActor(Peer);

    /// <inheritdoc cref="PeerCircuits.RecordSuccess(PeerId)"/>
    public CompletionReply RecordSuccess() => _circuits.RecordSuccess(Peer);

    /// <inheritdoc cref="PeerCircuits.RecordSuccess(PeerId, TimeSpan)"/>
    public CompletionReply RecordSuccess(TimeSpan latency) => _circuits.RecordSuccess(Peer, latency);

    /// <inheritdoc cref="PeerCircuits.RecordFailure"/>
    public CompletionReply RecordFailure(TimeSpan? age = null, FailureCause cause = FailureCause.Reported) =>
        _circuits.RecordFailure(Peer, age, cause);

    /// <inheritdoc cref="PeerCircuits.RecordLatency"/>
    public void RecordLatency(TimeSpan latency) => _circuits.RecordLatency(Peer, latency);

    /// <inheritdoc cref="PeerCircuits.ForceOpen"/>
    public CommandReply ForceOpen(TimeSpan? duration = null, bool overrideBudget = false) =>
        _circuits.ForceOpen(Peer, duration, overrideBudget);

    /// <inheritdoc cref="PeerCircuits.ForceClose"/>
    public CommandReply ForceClose(TimeSpan? duration = null) => _circuits.ForceClose(Peer, duration);

    /// <inheritdoc cref="PeerCircuits.Reset"/>
    public CommandReply Reset() => _circuits.Reset(Peer);
}
