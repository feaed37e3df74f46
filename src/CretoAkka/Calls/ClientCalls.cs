using System.Diagnostics.CodeAnalysis;
using Akka.Event;
using CretoAkka.Core;
using CretoAkka.Core.Circuits;
using CretoAkka.Diagnostics;
using CretoAkka.Gates;
using CretoAkka.Peers;

namespace CretoAkka.Calls;

/// <summary>
/// Runs the requests of an HTTP or gRPC client as calls. Only a refusal or a timeout changes how a request ends. In
/// every other case the caller gets what the client would have given it. Thread-safe.
/// </summary>
/// <remarks>
/// So unlike <c>ExecuteAsync</c>, a request does not fail because the actor system has terminated or the peer cannot be
/// added, and a cancelled request ends with the client's own exception.
/// </remarks>
internal sealed class ClientCalls(
    PeerTable peers, CallRunner calls, SlotTable slots, NodeClock clock, ILoggingAdapter log)
{
    /// <summary>The header in which a request names the node that sent it.</summary>
    public const string SenderHeader = "Creto-Peer";

    private readonly AsyncLocal<bool> _isIntercepted = new();
    private readonly MisnamedHosts _misnamed = new(log);
    private readonly Once _once = new();

    /// <summary>Whether the current flow began in <see cref="Intercept"/>, so that its call is counted there.</summary>
    public bool IsIntercepted => _isIntercepted.Value;

    /// <summary>Whether the actor system has terminated, so that requests pass without a circuit.</summary>
    public bool IsClosed => slots.IsClosed;

    /// <summary>The log for the warnings of a client.</summary>
    public ILoggingAdapter Log => log;

    /// <summary>The current time on the node's clock.</summary>
    public TimeSpan Now => clock.Now;

    /// <summary>Returns the gate of a peer, or null if the peer has been removed.</summary>
    public CircuitGate? Find(PeerId peer) => peers.Find(peer);

    /// <summary>Warns once if the settings name the host of a request differently than its peer.</summary>
    public void CheckName(PeerId peer, Uri uri) => _misnamed.Check(peers.Settings, peer, uri);

    /// <summary>Sends a request through the circuit of its peer.</summary>
    /// <typeparam name="T">The type of the response. One that the caller does not get is disposed.</typeparam>
    /// <param name="peer">The peer.</param>
    /// <param name="send">Sends the request. It is called before this method returns, or not at all.</param>
    /// <param name="options">The settings of the call.</param>
    /// <param name="translate">
    /// Turns a <see cref="CircuitOpenException"/> or a <see cref="CircuitTimeoutException"/> into an exception that the
    /// users of the client expect.
    /// </param>
    /// <param name="caller">The token of the caller.</param>
    public async Task<T> RunAsync<T>(
        PeerId peer,
        Func<CancellationToken, Task<T>> send,
        CallOptions options,
        Func<Exception, Exception> translate,
        CancellationToken caller)
    {
        var request = new Request<T>(send, slots);
        using var link = caller.UnsafeRegister(static request => ((Request<T>)request!).Cancel(), request);
        try
        {
            return await calls.Run(peer, static (request, token) => request.Start(token), request, options, caller)
                .ConfigureAwait(false);
        }
        catch (CircuitOpenException refusal) when (request.Sent is null)
        {
            throw translate(refusal);
        }
        catch (InvalidOperationException notAdded) when (request.Sent is null)
        {
            WarnIfAtLimit(notAdded);
        }
        catch (OperationCanceledException)
        {
            // The caller has cancelled, or the actor system has terminated. The client decides how the request ends.
        }
        catch (Exception e) when (request.Sent?.Exception?.InnerException != e)
        {
            _ = request.DiscardAsync();
            if (e is CircuitTimeoutException)
                throw translate(e);
            throw;
        }
        return await (request.Sent is null ? send(caller) : request.EndAsync(caller)).ConfigureAwait(false);
    }

    /// <summary>Asks the circuit of a peer to admit a stream. Returns null if the stream needs no circuit.</summary>
    /// <exception cref="CircuitOpenException">The circuit refuses the stream.</exception>
    public ClientStream? BeginStream(PeerId peer, bool waitsForPeer)
    {
        if (IsClosed || TryGetOrAdd(peer) is not { } gate)
            return null;
        gate.Peer.OnCalled();
        if (waitsForPeer)
            gate.AdvanceToCall();
        if ((waitsForPeer && gate.Circuit.Mode == CircuitMode.Automatic)
            || gate.AdmitWithoutPermit() is not { } refusing)
            return new(gate);
        var rejection = gate.Rejection(refusing, gate.Now);
        CircuitTelemetry.Refuse(rejection);
        throw new CircuitOpenException(rejection);
    }

    /// <summary>Starts a gRPC call so that an HTTP handler below it does not count it again.</summary>
    public T Intercept<T>(Func<T> start)
    {
        var before = _isIntercepted.Value;
        _isIntercepted.Value = true;
        try
        {
            return start();
        }
        finally
        {
            _isIntercepted.Value = before;
        }
    }

    private CircuitGate? TryGetOrAdd(PeerId peer)
    {
        try
        {
            return peers.GetOrAdd(peer, PeerUse.Call);
        }
        catch (InvalidOperationException notAdded)
        {
            WarnIfAtLimit(notAdded);
            return null;
        }
    }

    // The other reason why a peer cannot be added is that Akka creates no more actors, because the node is stopping.
    private void WarnIfAtLimit(InvalidOperationException notAdded)
    {
        if (notAdded is PeerLimitException limit && _once.IsFirst())
            log.Warning("Requests to peers that cannot be added are sent without a circuit. {Why}", limit.Message);
    }

    // The request has a token of its own, because the token of its call is also cancelled when the node stops.
    [SuppressMessage("Design", "CA1001", Justification = "A streamed body may use the token after the call has ended.")]
    private sealed class Request<T>(Func<CancellationToken, Task<T>> send, SlotTable slots)
    {
        private readonly CancellationTokenSource _cancellation = new();

        public Task<T>? Sent { get; private set; }

        public ValueTask<T> Start(CancellationToken call)
        {
            call.UnsafeRegister(static request => ((Request<T>)request!).OnCallAbandoned(), this);
            return new(Sent = SendAsync());
        }

        public void Cancel() => _cancellation.Cancel();

        public async Task<T> EndAsync(CancellationToken caller)
        {
            try
            {
                return await Sent!.ConfigureAwait(false);
            }
            catch (OperationCanceledException e) when (e.CancellationToken == _cancellation.Token)
            {
                throw new TaskCanceledException(e.Message, e, caller);
            }
        }

        // A response that arrives after its call has ended would otherwise hold its connection forever.
        public async Task DiscardAsync()
        {
            if (Sent is null)
                return;
            await ((Task)Sent).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (Sent.IsCompletedSuccessfully)
                (await Sent.ConfigureAwait(false) as IDisposable)?.Dispose();
        }

        private async Task<T> SendAsync() => await send(_cancellation.Token).ConfigureAwait(false);

        private void OnCallAbandoned()
        {
            if (!slots.IsClosed)
                Cancel();
        }
    }
}
