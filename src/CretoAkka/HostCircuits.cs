using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Event;

namespace CretoAkka;

/// <summary>
/// Finds the circuits of a host: the <see cref="PeerCircuits"/> service if it is registered, and otherwise the circuits
/// of the <see cref="ActorSystem"/> service. Thread-safe.
/// </summary>
/// <remarks>
/// A client may be needed to create the actor system, for example by a logger or to fetch settings. Such a client would
/// wait for itself. So until the host has started, no client waits for the circuits. Requests pass unprotected until
/// the circuits exist.
/// </remarks>
/// <param name="services">The root services of the host.</param>
/// <param name="mayWait">Whether clients may wait for the circuits from the beginning.</param>
/// <param name="isStartedByHost">Whether the host starts the actor system, so that no request may do it early.</param>
/// <param name="hasOwnService">Whether the application registers circuits, which may be a named instance.</param>
internal sealed class HostCircuits(IServiceProvider services, bool mayWait, bool isStartedByHost, bool hasOwnService)
{
    /// <summary>Returns the unnamed circuits of the host's actor system.</summary>
    public static readonly Func<IServiceProvider, PeerCircuits> OfSystem = static services => PeerCircuits.Get(
        SystemOf(services) ?? throw new InvalidOperationException(
            "The host has no circuits. Register an ActorSystem, for example with AddAkka, or a PeerCircuits."));

    private readonly Lock _lock = new();
    private readonly Lock _creating = new();
    private readonly List<Action<PeerCircuits>> _waiting = [];
    private volatile PeerCircuits? _circuits;
    private volatile PeerCircuits? _created;
    private volatile bool _mayWait = mayWait;
    private volatile bool _hasPassedRequest;
    private volatile bool _isCreating;

    private bool MayWait => _mayWait && !_isCreating;

    /// <summary>Runs an action with the circuits: now if a client may wait for them, and otherwise later.</summary>
    public void WhenFound(Action<PeerCircuits> action)
    {
        if (MayWait)
            Resolve();
        lock (_lock)
        {
            if (_circuits is null)
                _waiting.Add(action);
            else
                action(_circuits);
        }
    }

    /// <summary>Returns the circuits for a request, or null if the request must pass without them.</summary>
    public PeerCircuits? ForRequest()
    {
        if (MayWait)
            Resolve();
        else if (_created is { } created && !hasOwnService)
            Use(created);
        if (_circuits is { } circuits)
            return circuits;
        _hasPassedRequest = true;
        if (!_mayWait && !_isCreating && (!isStartedByHost || _created is not null)) // The host may never start.
            ThreadPool.UnsafeQueueUserWorkItem(static host => host.Create(), this, preferLocal: false);
        return null;
    }

    /// <summary>Records that the host's actor system has created its unnamed circuits.</summary>
    public void OnCreated(PeerCircuits circuits) => _created = circuits;

    /// <summary>Finds the circuits, and lets clients wait from then on.</summary>
    public void OnHostStarted()
    {
        Create();
        _mayWait = true;
    }

    /// <summary>Returns the circuits, or null if the actor system has begun to stop before they were created.</summary>
    /// <exception cref="InvalidOperationException">The host has neither service.</exception>
    public static PeerCircuits? Of(IServiceProvider services)
    {
        try
        {
            return services.GetService(typeof(PeerCircuits)) as PeerCircuits ?? OfSystem(services);
        }
        catch (Exception) when (SystemOf(services) is { } system && IsStopping(system))
        {
            return null;
        }
    }

    // Resolves the circuits while requests pass, because the creation of the actor system may send some.
    private void Create()
    {
        lock (_creating)
        {
            _isCreating = true;
            try
            {
                Resolve();
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                // The next code that needs the actor system gets this error, as does a request after the host's start.
            }
            _isCreating = false;
        }
    }

    private void Resolve()
    {
        if (_circuits is null && Of(services) is { } circuits)
            Use(circuits);
    }

    private void Use(PeerCircuits circuits)
    {
        lock (_lock)
        {
            if (_circuits is not null)
                return;
            if (_hasPassedRequest)
                circuits.Clients.Log.Info("Requests were sent without a circuit, because the host had not started yet");
            _waiting.ForEach(action => RunLate(action, circuits));
            _circuits = circuits;
        }
    }

    private static void RunLate(Action<PeerCircuits> action, PeerCircuits circuits)
    {
        try
        {
            action(circuits);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            circuits.Clients.Log.Error("A peer that a client lists is not checked. {Why}", e.Message);
        }
    }

    private static ActorSystem? SystemOf(IServiceProvider services) =>
        services.GetService(typeof(ActorSystem)) as ActorSystem;

    private static bool IsStopping(ActorSystem system) =>
        system.WhenTerminated.IsCompleted || CoordinatedShutdown.Get(system).ShutdownReason is not null;
}

/// <summary>Tells a host that its actor system has created the unnamed circuits.</summary>
internal sealed class CreationSetup(Action<ActorSystem, PeerCircuits> onCreated) : Setup
{
    public Action<ActorSystem, PeerCircuits> OnCreated => onCreated;
}
