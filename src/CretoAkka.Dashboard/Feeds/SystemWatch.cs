using Akka.Actor;
using CretoAkka.Circuits;
using CretoAkka.Quorums;

namespace CretoAkka.Dashboard.Feeds;

/// <summary>
/// Runs an actor that collects events in the node's actor system, and starts a new actor when the node has restarted.
/// Thread-safe.
/// </summary>
internal sealed class SystemWatch(Timelines timelines) : IDisposable
{
    private readonly Lock _lock = new();
    private ActorSystem? _watched;
    private IActorRef? _watcher;
    private bool _disposed;

    /// <summary>
    /// Subscribes to the events of an actor system, unless already subscribed. A different system means that the node
    /// has restarted. The previous watcher actor has then stopped with the old system, so it is not stopped here.
    /// </summary>
    public void Subscribe(ActorSystem system)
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
            TimelineWatcher.Subscribe(system, _watcher); // The actor starts later, and would miss the next events.
        }
        catch (InvalidOperationException)
        {
            // The system is terminating: there is nothing left to watch.
        }
    }
}

/// <summary>Passes the events of circuits and quorum to the timelines, in order.</summary>
/// <remarks>
/// This is not a ReceiveActor, because Akka shares compiled handlers among all ReceiveActors that receive the same
/// types. An actor of the application may handle the same event types with an <c>Action</c> of their base class. A
/// ReceiveActor here would then get the handler compiled for that actor, and fail with an invalid cast.
/// </remarks>
internal sealed class TimelineWatcher : UntypedActor, IWithTimers
{
    /// <summary>Returns the props of the actor.</summary>
    public static Props Props(Timelines timelines) =>
        Akka.Actor.Props.Create(() => new TimelineWatcher(timelines)).WithDeploy(Deploy.Local);

    /// <summary>Subscribes a watcher to the events that it collects. A second call changes nothing.</summary>
    public static void Subscribe(ActorSystem system, IActorRef watcher)
    {
        system.EventStream.Subscribe(watcher, typeof(CircuitProtocol.IEvent));
        system.EventStream.Subscribe(watcher, typeof(QuorumProtocol.IEvent));
        system.EventStream.Subscribe(watcher, typeof(InstanceEvent));
        system.EventStream.Subscribe(watcher, typeof(QuorumNotice));
    }

    private readonly Timelines _timelines;

    /// <summary>Public only so that <see cref="Props"/> can create the actor.</summary>
    public TimelineWatcher(Timelines timelines) => _timelines = timelines;

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <inheritdoc/>
    protected override void OnReceive(object message)
    {
        if (message is Tick)
        {
            SampleCounters();
            return;
        }
        _timelines.Record(message);
        if (((message as InstanceEvent)?.Event ?? message) is CircuitProtocol.IsolationRefused
            or CircuitProtocol.CircuitOpened { Stats.Outage.FailedProbes: 0 })
            ExcuseIfCutOff((message as InstanceEvent)?.Instance ?? "");
    }

    /// <inheritdoc/>
    protected override void PreStart()
    {
        Timers.StartPeriodicTimer(new Tick(), new Tick(), TimeSpan.Zero, RecentActivity.Interval);
        Subscribe(Context.System, Self); // A restart has ended the subscriptions.
    }

    /// <inheritdoc/>
    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    private void SampleCounters()
    {
        foreach (var circuits in PeerCircuits.FindAll(Context.System))
            _timelines.Of(circuits.Instance).Sample(circuits.GetPeers());
    }

    // If none of several peers answers, the fault is probably this node's.
    private void ExcuseIfCutOff(string instance)
    {
        if (PeerCircuits.Find(Context.System, instance) is not { } circuits)
            return;
        var others = circuits.Parts.Peers.Gates.Where(gate => gate.Peer.Id != circuits.Self);
        if (others.All(gate => gate.Reach != PeerReach.Reached) && others.Count(gate => !gate.IsClient) > 1)
            _timelines.Of(instance).Flapping.Excuse();
    }

    private sealed record Tick : IPossiblyHarmful, INoSerializationVerificationNeeded;
}
