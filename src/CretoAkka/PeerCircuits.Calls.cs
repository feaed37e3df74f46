using System.Runtime.CompilerServices;
using CretoAkka.Calls;
using CretoAkka.Gates.CallRules;
using CretoAkka.Latency;

namespace CretoAkka;

/// <content>
/// Calls to peers. Await each returned value task exactly once, because it carries refusals and exceptions.
/// </content>
public sealed partial class PeerCircuits
{
    /// <summary>Runs the requests of HTTP and gRPC clients.</summary>
    internal ClientCalls Clients => Parts.Clients;

    /// <summary>
    /// Calls a peer: runs <paramref name="operation"/> if the peer's circuit admits the call, and ends the call at its
    /// deadline.
    /// </summary>
    /// <typeparam name="T">The type of the result.</typeparam>
    /// <param name="peer">The peer to call. It is added if it is unknown.</param>
    /// <param name="operation">
    /// The work to do. Its token is cancelled at the deadline, or when the caller cancels. The call then waits up to a
    /// minute for the operation to end, but not past the deadline if the operation has not used the token.
    /// </param>
    /// <param name="cancellationToken">
    /// Cancels the call, and later a stream that the operation has opened with its token. By default, a cancelled call
    /// counts as neither success nor failure of the peer.
    /// </param>
    /// <param name="options">
    /// Settings for this call. If null, the peer's timeout applies, every exception counts as a failure, and there is
    /// no fallback.
    /// </param>
    /// <returns>The result of the operation, or of the fallback in <paramref name="options"/>.</returns>
    /// <exception cref="ArgumentNullException">The operation is null. Thrown at once, not through the task.</exception>
    /// <exception cref="CircuitOpenException">The circuit refused the call. The operation was not started.</exception>
    /// <exception cref="CircuitTimeoutException">The operation did not end before the deadline.</exception>
    /// <exception cref="PeerLimitException">The peer is unknown, and no more peers may be added.</exception>
    /// <exception cref="OperationCanceledException">
    /// The caller cancelled, or the actor system has terminated.
    /// </exception>
    /// <example>
    /// <code>
    /// using var http = new HttpClient();
    /// var status = await circuits.ExecuteAsync(
    ///     "node-2", token => http.GetStringAsync("http://127.0.0.1:8080/status", token));
    /// </code>
    /// </example>
    [OverloadResolutionPriority(1)]
    public ValueTask<T> ExecuteAsync<T>(
        PeerId peer,
        Func<CancellationToken, ValueTask<T>> operation,
        CancellationToken cancellationToken = default,
        CallOptions? options = null) =>
        _calls.Run(peer, static (op, ct) => op(ct), NotNull(operation), options, cancellationToken);

    /// <inheritdoc cref="ExecuteAsync{T}(PeerId, Func{CancellationToken, ValueTask{T}}, CancellationToken,
    /// CallOptions?)"/>
    [OverloadResolutionPriority(1)]
    public ValueTask ExecuteAsync(
        PeerId peer,
        Func<CancellationToken, ValueTask> operation,
        CancellationToken cancellationToken = default,
        CallOptions? options = null) =>
        DiscardResult(_calls.Run(
            peer, static (op, ct) => Nothing.Of(op(ct)), NotNull(operation), options, cancellationToken));

    /// <inheritdoc cref="ExecuteAsync{T}(PeerId, Func{CancellationToken, ValueTask{T}}, CancellationToken,
    /// CallOptions?)"/>
    public ValueTask<T> ExecuteAsync<T>(
        PeerId peer,
        Func<CancellationToken, Task<T>> operation,
        CancellationToken cancellationToken = default,
        CallOptions? options = null) =>
        _calls.Run(peer, static (op, ct) => new ValueTask<T>(op(ct)), NotNull(operation), options, cancellationToken);

    /// <inheritdoc cref="ExecuteAsync{T}(PeerId, Func{CancellationToken, ValueTask{T}}, CancellationToken,
    /// CallOptions?)"/>
    public ValueTask ExecuteAsync(
        PeerId peer,
        Func<CancellationToken, Task> operation,
        CancellationToken cancellationToken = default,
        CallOptions? options = null) =>
        DiscardResult(_calls.Run(
            peer, static (op, ct) => Nothing.Of(new ValueTask(op(ct))),
            NotNull(operation), options, cancellationToken));

    /// <inheritdoc cref="ExecuteAsync{T}(PeerId, Func{CancellationToken, ValueTask{T}}, CancellationToken,
    /// CallOptions?)"/>
    [OverloadResolutionPriority(1)]
    public ValueTask<T> ExecuteAsync<TState, T>(
        PeerId peer,
        Func<TState, CancellationToken, ValueTask<T>> operation,
        TState state,
        CancellationToken cancellationToken = default,
        CallOptions? options = null) =>
        _calls.Run(peer, NotNull(operation), state, options, cancellationToken);

    /// <inheritdoc cref="ExecuteAsync{T}(PeerId, Func{CancellationToken, ValueTask{T}}, CancellationToken,
    /// CallOptions?)"/>
    [OverloadResolutionPriority(1)]
    public ValueTask ExecuteAsync<TState>(
        PeerId peer,
        Func<TState, CancellationToken, ValueTask> operation,
        TState state,
        CancellationToken cancellationToken = default,
        CallOptions? options = null) =>
        DiscardResult(_calls.Run(
            peer, static (s, ct) => Nothing.Of(s.operation(s.state, ct)),
            (operation: NotNull(operation), state), options, cancellationToken));

    /// <inheritdoc cref="ExecuteAsync{T}(PeerId, Func{CancellationToken, ValueTask{T}}, CancellationToken,
    /// CallOptions?)"/>
    public ValueTask<T> ExecuteAsync<TState, T>(
        PeerId peer,
        Func<TState, CancellationToken, Task<T>> operation,
        TState state,
        CancellationToken cancellationToken = default,
        CallOptions? options = null) =>
        _calls.Run(
            peer, static (s, ct) => new ValueTask<T>(s.operation(s.state, ct)),
            (operation: NotNull(operation), state), options, cancellationToken);

    /// <inheritdoc cref="ExecuteAsync{T}(PeerId, Func{CancellationToken, ValueTask{T}}, CancellationToken,
    /// CallOptions?)"/>
    public ValueTask ExecuteAsync<TState>(
        PeerId peer,
        Func<TState, CancellationToken, Task> operation,
        TState state,
        CancellationToken cancellationToken = default,
        CallOptions? options = null) =>
        DiscardResult(_calls.Run(
            peer, static (s, ct) => Nothing.Of(new ValueTask(s.operation(s.state, ct))),
            (operation: NotNull(operation), state), options, cancellationToken));

    /// <summary>
    /// Calls a peer like <c>ExecuteAsync</c>, but returns refusals, timeouts and exceptions as a value. A refusal
    /// allocates nothing.
    /// </summary>
    /// <typeparam name="T">The type of the result.</typeparam>
    /// <param name="peer">The peer to call. It is added if it is unknown.</param>
    /// <param name="operation">
    /// The work to do. Its token is cancelled at the deadline, and when the caller cancels.
    /// </param>
    /// <param name="cancellationToken">
    /// Cancels the call, and later a stream that the operation has opened with its token. By default, a cancelled call
    /// counts as neither success nor failure of the peer.
    /// </param>
    /// <param name="options">
    /// Settings for this call. A fallback is ignored: if the circuit refuses the call, the result holds the refusal.
    /// </param>
    /// <returns>The result, the error or the refusal.</returns>
    /// <exception cref="ArgumentNullException">The operation is null. Thrown at once, not through the task.</exception>
    [OverloadResolutionPriority(1)]
    public ValueTask<CallResult<T>> TryExecuteAsync<T>(
        PeerId peer,
        Func<CancellationToken, ValueTask<T>> operation,
        CancellationToken cancellationToken = default,
        CallOptions? options = null) =>
        _calls.TryRun(peer, static (op, ct) => op(ct), NotNull(operation), options, cancellationToken);

    /// <summary>
    /// Calls a peer like <c>ExecuteAsync</c>, but returns refusals, timeouts and exceptions as a value. Passes
    /// <paramref name="state"/> to the operation, so that the operation can be static and needs no closure.
    /// </summary>
    /// <typeparam name="TState">The type of the state.</typeparam>
    /// <typeparam name="T">The type of the result.</typeparam>
    /// <param name="peer">The peer to call. It is added if it is unknown.</param>
    /// <param name="operation">The work to do.</param>
    /// <param name="state">The first argument of the operation.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <param name="options">
    /// Settings for this call. A fallback is ignored: if the circuit refuses the call, the result holds the refusal.
    /// </param>
    /// <returns>The result, the error or the refusal.</returns>
    /// <exception cref="ArgumentNullException">The operation is null. Thrown at once, not through the task.</exception>
    [OverloadResolutionPriority(1)]
    public ValueTask<CallResult<T>> TryExecuteAsync<TState, T>(
        PeerId peer,
        Func<TState, CancellationToken, ValueTask<T>> operation,
        TState state,
        CancellationToken cancellationToken = default,
        CallOptions? options = null) =>
        _calls.TryRun(peer, NotNull(operation), state, options, cancellationToken);

    /// <summary>Calls a peer like <c>ExecuteAsync</c>, but returns refusals and errors as a value.</summary>
    public ValueTask<CallResult<T>> TryExecuteAsync<T>(
        PeerId peer, Func<CancellationToken, Task<T>> operation,
        CancellationToken cancellationToken = default, CallOptions? options = null) => _calls.TryRun(
            peer, static (op, ct) => new ValueTask<T>(op(ct)), NotNull(operation), options, cancellationToken);

    /// <summary>Calls a peer like <c>ExecuteAsync</c>, but returns refusals and errors as a value.</summary>
    [OverloadResolutionPriority(1)]
    public ValueTask<CallResult> TryExecuteAsync(
        PeerId peer, Func<CancellationToken, ValueTask> operation,
        CancellationToken cancellationToken = default, CallOptions? options = null) => CallResult.Of(_calls.TryRun(
            peer, static (op, ct) => Nothing.Of(op(ct)), NotNull(operation), options, cancellationToken));

    /// <summary>Calls a peer like <c>ExecuteAsync</c>, but returns refusals and errors as a value.</summary>
    public ValueTask<CallResult> TryExecuteAsync(
        PeerId peer, Func<CancellationToken, Task> operation,
        CancellationToken cancellationToken = default, CallOptions? options = null) => CallResult.Of(_calls.TryRun(
            peer, static (op, ct) => Nothing.Of(new ValueTask(op(ct))),
            NotNull(operation), options, cancellationToken));

    /// <summary>Calls a peer like <c>ExecuteAsync</c>, but returns refusals and errors as a value.</summary>
    public ValueTask<CallResult<T>> TryExecuteAsync<TState, T>(
        PeerId peer, Func<TState, CancellationToken, Task<T>> operation, TState state,
        CancellationToken cancellationToken = default, CallOptions? options = null) => _calls.TryRun(
            peer, static (s, ct) => new ValueTask<T>(s.operation(s.state, ct)),
            (operation: NotNull(operation), state), options, cancellationToken);

    /// <summary>Calls a peer like <c>ExecuteAsync</c>, but returns refusals and errors as a value.</summary>
    [OverloadResolutionPriority(1)]
    public ValueTask<CallResult> TryExecuteAsync<TState>(
        PeerId peer, Func<TState, CancellationToken, ValueTask> operation, TState state,
        CancellationToken cancellationToken = default, CallOptions? options = null) => CallResult.Of(_calls.TryRun(
            peer, static (s, ct) => Nothing.Of(s.operation(s.state, ct)),
            (operation: NotNull(operation), state), options, cancellationToken));

    /// <summary>Calls a peer like <c>ExecuteAsync</c>, but returns refusals and errors as a value.</summary>
    public ValueTask<CallResult> TryExecuteAsync<TState>(
        PeerId peer, Func<TState, CancellationToken, Task> operation, TState state,
        CancellationToken cancellationToken = default, CallOptions? options = null) => CallResult.Of(_calls.TryRun(
            peer, static (s, ct) => Nothing.Of(new ValueTask(s.operation(s.state, ct))),
            (operation: NotNull(operation), state), options, cancellationToken));

    /// <summary>
    /// Asks for a permit to use a peer once. Use this method for work that is not a single asynchronous operation;
    /// otherwise prefer <c>ExecuteAsync</c>.
    /// </summary>
    /// <param name="peer">The peer to use. It is added if it is unknown.</param>
    /// <param name="permit">
    /// The permit. Pass it to <see cref="Complete"/> before the peer's timeout has passed; otherwise the use counts as
    /// a failure.
    /// </param>
    /// <returns>Whether the circuit admits the use. If not, <paramref name="permit"/> is <c>default</c>.</returns>
    /// <exception cref="PeerLimitException">The peer is unknown, and no more peers may be added.</exception>
    /// <example>
    /// <code>
    /// if (circuits.TryAcquire("node-2", out var permit))
    /// {
    ///     var answered = File.Exists("shares/node-2/ready"); // Any synchronous use of the peer.
    ///     circuits.Complete(permit, answered ? Outcome.Success : Outcome.Failure);
    /// }
    /// </code>
    /// </example>
    public bool TryAcquire(PeerId peer, out Permit permit) => _calls.TryAcquire(peer, out permit);

    /// <summary>Reports how the use of a permit ended. Only the first report of a permit counts.</summary>
    /// <param name="permit">The permit from <see cref="TryAcquire"/>.</param>
    /// <param name="outcome">How the use ended.</param>
    /// <returns>
    /// Whether the outcome was counted. The reply is <see cref="CompletionReply.Stale"/> if the deadline has passed, or
    /// if the circuit has changed since the permit was granted.
    /// </returns>
    public CompletionReply Complete(Permit permit, Outcome outcome) => _calls.Complete(permit, outcome);

    /// <summary>
    /// Sets a health check for a peer without a session, so that its circuit detects a fault before the next call.
    /// </summary>
    /// <remarks>
    /// The check runs once per <c>session.keep-alive</c> if the peer answered no call in that time, and once per
    /// <c>session.probe-interval</c> while the circuit is not closed. A peer whose check returns false stays cut off.
    /// A check that throws or takes longer than <c>session.min-timeout</c> fails too, but a successful call silences
    /// it. Setting a check again replaces only the function, and keeps the schedule and the earlier results. Checking
    /// stops when the peer is removed. A check starts on a thread that only checks use, so it may block there.
    /// </remarks>
    /// <param name="peer">The peer to check. It is added if it is unknown.</param>
    /// <param name="check">Checks whether the peer is alive. Pass null to stop checking.</param>
    /// <exception cref="ArgumentException">The peer has a session, so the library already pings it.</exception>
    /// <exception cref="PeerLimitException">The peer is unknown, and no more peers may be added.</exception>
    /// <example>
    /// <code>
    /// var http = new HttpClient();
    /// circuits.SetHealthCheck("node-2", async token =>
    /// {
    ///     using var response = await http.GetAsync("http://127.0.0.1:8080/health", token);
    ///     return response.IsSuccessStatusCode;
    /// });
    /// </code>
    /// </example>
    public void SetHealthCheck(PeerId peer, Func<CancellationToken, Task<bool>>? check) =>
        Parts.HealthChecks.Set(peer, check);

    /// <summary>
    /// Returns the latest latencies and the timeout for one kind of call to a peer. If there was no such call yet, the
    /// result has no samples, and has the timeout that the first call would get.
    /// </summary>
    /// <param name="peer">The name of the peer.</param>
    /// <param name="kind">The <see cref="CallOptions.Kind"/> of the calls.</param>
    /// <exception cref="PeerLimitException">The peer is unknown, and no more peers may be added.</exception>
    public LatencyStats GetLatencyStats(PeerId peer, string kind)
    {
        ArgumentNullException.ThrowIfNull(kind);
        var gate = _peers.Peek(peer);
        var isShared = kind.Length == 0 || gate.Calls.Kinds.All.Length == CallKinds.Max;
        return gate.Timeouts.StatsOf(
            gate.Calls.Kinds.Find(kind) ?? (isShared ? gate.Latency : new(gate.Peer.Settings)));
    }

    // Thrown to the caller at once: a missing operation is the caller's mistake, not a failure of the peer.
    private static TOperation NotNull<TOperation>(TOperation operation) where TOperation : Delegate
    {
        ArgumentNullException.ThrowIfNull(operation);
        return operation;
    }

    private static ValueTask DiscardResult(ValueTask<Nothing> task) =>
        task.IsCompletedSuccessfully ? Done(task.Result) : new ValueTask(task.AsTask());

    private static ValueTask Done(Nothing _) => default;
}
