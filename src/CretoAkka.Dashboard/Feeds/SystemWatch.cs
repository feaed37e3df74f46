using Akka.Actor;
using CretoAkka.Circuits;
using CretoAkka.Quorums;

namespace CretoAkka.Dashboard.Feeds;

/// <summary>
/// Keeps an actor in the node's actor system that collects events, also after the node has restarted. Thread-safe.
/// </summary>
internal sealed class SystemWatch(Timelines timelines) : IDisposable
{
    private readonly Lock _lock = new();
    private ActorSystem? _watched;
    private IActorRef? _watcher;
    private bool _disposed;

    /// <summary>
    /// Subscribes to the events of an actor system. The actor in the previous system has stopped with that system.
    /// </summary>
    public void Follow(ActorSystem system)
    {
        lock (_lock)
        {
            if (!_disposed && !ReferenceEquals(system, _watched))
                Watch(system);
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _disposed = true;
            if (_watcher is { } watcher && _watched is { } watched)
                watched.Stop(watcher);
        }
    }

    private void Watch(ActorSystem system)
    {
        try
        {
            _watcher = system.ActorOf(TimelineWatcher.Props(timelines));
            _watched = system;
        }
        catch (InvalidOperationException)
        {
            // The system is terminating: there is nothing left to watch.
        }
    }
}

/// <summary>Passes the events of circuits and quorum to the timelines, in order.</summary>
/// <remarks>
/// Not a ReceiveActor: those share compiled handlers among all actors that receive the same types. If an actor of the
/// application registered an <c>Action</c> of a base class for these types, the shared handler could not be cast here.
/// </remarks>
internal sealed class TimelineWatcher : UntypedActor, IWithTimers
{
    /// <summary>Returns the props of the actor.</summary>
    public static Props Props(Timelines timelines) => Akka.Actor.Props.Create(() => new TimelineWatcher(timelines));

    private readonly Timelines _timelines;

    /// <summary>For <see cref="Props"/> only.</summary>
    public TimelineWatcher(Timelines timelines) => _timelines = timelines;

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <inheritdoc/>
    protected override void OnReceive(object message)
    {
        if (message is not Tick)
            _timelines.Record(message);
        else
            KeepCounters();
    }

    /// <inheritdoc/>
    protected override void PreStart()
    {
        Timers.StartPeriodicTimer(Tick.Instance, Tick.Instance, TimeSpan.Zero, RecentUse.Interval);
        Context.System.EventStream.Subscribe(Self, typeof(CircuitProtocol.IEvent));
        Context.System.EventStream.Subscribe(Self, typeof(QuorumProtocol.IEvent));
        Context.System.EventStream.Subscribe(Self, typeof(InstanceEvent));
    }

    /// <inheritdoc/>
    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    private void KeepCounters()
    {
        foreach (var circuits in PeerCircuits.FindAll(Context.System))
            _timelines.Of(circuits.Instance).Keep(circuits.GetPeers());
    }

    private sealed class Tick : IPossiblyHarmful, INoSerializationVerificationNeeded
    {
        public static readonly Tick Instance = new();
    }
}
