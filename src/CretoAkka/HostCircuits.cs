using Akka.Actor;
using Akka.Event;

namespace CretoAkka;

/// <summary>
/// Finds the circuits of a host: the <see cref="PeerCircuits"/> service if it is registered, and otherwise the circuits
/// of the <see cref="ActorSystem"/> service. Thread-safe.
/// </summary>
/// <remarks>
/// A client may be needed to create the actor system, for example by a logger or to fetch settings. Such a client would
/// wait for itself. So until the host starts, no client waits for the circuits, and requests pass unprotected.
/// </remarks>
/// <param name="services">The root services of the host.</param>
/// <param name="mayWait">Whether clients may wait for the circuits from the beginning.</param>
internal sealed class HostCircuits(IServiceProvider services, bool mayWait)
{
    private readonly Lock _lock = new();
    private readonly List<Action<PeerCircuits>> _waiting = [];
    private volatile PeerCircuits? _circuits;
    private volatile bool _mayWait = mayWait;
    private volatile bool _hasPassedRequest;
    private bool _isResolving;

    /// <summary>Runs an action with the circuits: now if a client may wait for them, and otherwise later.</summary>
    public void WhenFound(Action<PeerCircuits> action)
    {
        if (_mayWait)
            Resolve();
        lock (_lock)
        {
            if (_circuits is null)
            {
                _waiting.Add(action);
                return;
            }
        }
        action(_circuits);
    }

    /// <summary>Returns the circuits for a request, or null if the request must pass without them.</summary>
    public PeerCircuits? ForRequest()
    {
        if (_circuits is null && _mayWait)
            Resolve();
        if (_circuits is { } circuits)
            return circuits;
        _hasPassedRequest = true;
        if (!_mayWait) // Some programs never start their host.
            ThreadPool.UnsafeQueueUserWorkItem(static host => host.TryResolve(), this, preferLocal: false);
        return null;
    }

    /// <summary>Lets clients wait from now on, and finds the circuits for the clients that exist.</summary>
    public void OnHostStarting()
    {
        _mayWait = true;
        if (_waiting.Count > 0)
            TryResolve();
    }

    /// <summary>Finds the circuits, and leaves any error to the next code that needs the actor system.</summary>
    public void TryResolve()
    {
        try
        {
            Resolve();
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // The host fails with the same error when it starts the actor system, and so does the next request.
        }
    }

    /// <summary>Returns the circuits, or null if the actor system has begun to stop before they were created.</summary>
    /// <exception cref="InvalidOperationException">The host has neither service.</exception>
    public static PeerCircuits? Of(IServiceProvider services)
    {
        try
        {
            return services.GetService(typeof(PeerCircuits)) as PeerCircuits
                ?? PeerCircuits.Get(SystemOf(services) ?? throw new InvalidOperationException(
                    "The host has no circuits. Register an ActorSystem, for example with AddAkka, or a PeerCircuits."));
        }
        catch (Exception) when (SystemOf(services) is { } system && IsStopping(system))
        {
            return null;
        }
    }

    private void Resolve()
    {
        if (_circuits is not null || Interlocked.Exchange(ref _isResolving, true))
            return;
        try
        {
            if (Of(services) is { } circuits)
                Publish(circuits);
        }
        finally
        {
            Volatile.Write(ref _isResolving, false);
        }
    }

    private void Publish(PeerCircuits circuits)
    {
        lock (_lock)
            _circuits = circuits;
        if (_hasPassedRequest)
            circuits.Clients.Log.Info("Requests were sent without a circuit, because the host had not started yet");
        foreach (var action in _waiting)
        {
            try
            {
                action(circuits);
            }
            catch (PeerLimitException e)
            {
                circuits.Clients.Log.Error("A peer that a client lists is not checked. {Why}", e.Message);
            }
        }
    }

    private static ActorSystem? SystemOf(IServiceProvider services) =>
        services.GetService(typeof(ActorSystem)) as ActorSystem;

    private static bool IsStopping(ActorSystem system) =>
        system.WhenTerminated.IsCompleted || CoordinatedShutdown.Get(system).ShutdownReason is not null;
}
