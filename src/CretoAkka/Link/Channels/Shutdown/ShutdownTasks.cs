using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using CretoAkka.AkkaInternals;
using CretoAkka.Configuration;

namespace CretoAkka.Channels.Shutdown;

/// <summary>
/// Adds tasks to the <see cref="CoordinatedShutdown"/> of an actor system, but waits until other code has created that
/// extension. Creating the extension makes Akka handle the process's termination signals, which the application may
/// want to handle itself. Thread-safe.
/// </summary>
internal sealed class ShutdownTasks : IExtension
{
    private readonly Lock _lock = new();
    private readonly List<Action<ShutdownPhase>> _waiting = [];
    private volatile ShutdownPhase? _phase;

    /// <summary>Whether a coordinated shutdown is running or over.</summary>
    public bool HasShutdownBegun => _phase is { HasShutdownBegun: true };

    /// <summary>Returns the tasks of an actor system.</summary>
    public static ShutdownTasks Get(ActorSystem system) => system.WithExtension<ShutdownTasks, Provider>();

    /// <summary>Adds a task now, or when the coordinated shutdown is created.</summary>
    public void Add(Action<ShutdownPhase> add)
    {
        lock (_lock)
        {
            if (_phase is null)
                _waiting.Add(add);
            else
                add(_phase);
        }
    }

    private void AddTo(CoordinatedShutdown shutdown)
    {
        lock (_lock)
        {
            var phase = _phase = new ShutdownPhase(shutdown);
            _waiting.ForEach(add => add(phase));
            _waiting.Clear();
        }
    }

    private sealed class Provider : ExtensionIdProvider<ShutdownTasks>
    {
        public override ShutdownTasks CreateExtension(ExtendedActorSystem system)
        {
            var tasks = new ShutdownTasks();
            if (system.HasExtension<CoordinatedShutdown>())
                tasks.AddTo(CoordinatedShutdown.Get(system));
            else
                system.RegisterExtension(new OnFirstUse(tasks));
            return tasks;
        }
    }

    // Replaces Akka's factory for CoordinatedShutdown. Akka calls the factory only on first use of the extension, so
    // registering the factory does not create the extension.
    private sealed class OnFirstUse(ShutdownTasks tasks) : IExtensionId
    {
        public Type ExtensionType => typeof(CoordinatedShutdown);

        public object Apply(ActorSystem system) => tasks;

        public object Get(ActorSystem system) => tasks;

        public object CreateExtension(ExtendedActorSystem system)
        {
            var shutdown = new CoordinatedShutdownExtension().CreateExtension(system);
            tasks.AddTo(shutdown);
            return shutdown;
        }
    }
}

/// <summary>
/// The phase of a coordinated shutdown in which the circuits finish their work: after the tasks of the application, and
/// before the actor system stops.
/// </summary>
internal sealed class ShutdownPhase
{
    // A task ends this long before its phase, because Akka logs a warning if a phase times out.
    private static readonly TimeSpan Margin = TimeSpan.FromMilliseconds(500);

    private readonly CoordinatedShutdown _shutdown;
    private volatile ImmutableList<(IActorRef Supervisor, TimeSpan Time)> _flushes = [];

    /// <summary>
    /// Finds the flush phase. If the configuration does not order that phase, tries to place it after the application's
    /// phases.
    /// </summary>
    public ShutdownPhase(CoordinatedShutdown shutdown)
    {
        _shutdown = shutdown;
        if (IsConfigured(shutdown) || ShutdownOrder.TryPlaceLast(shutdown, AkkaDefaults.FlushPhase))
            return;
        Name = CoordinatedShutdown.PhaseBeforeActorSystemTerminate;
        shutdown.System.Log.Warning(
            "Messages that shutdown tasks send may be lost, because no phase waits for {Phase}, and Akka.NET version "
            + "{Version} does not let the circuits change that. Add it to {Key}",
            AkkaDefaults.FlushPhase,
            PrivateMembers.AkkaVersion,
            $"{AkkaDefaults.Phases}.{CoordinatedShutdown.PhaseActorSystemTerminate}.depends-on");
    }

    /// <summary>The name of the phase.</summary>
    public string Name { get; } = AkkaDefaults.FlushPhase;

    /// <inheritdoc cref="ShutdownTasks.HasShutdownBegun"/>
    public bool HasShutdownBegun => _shutdown.ShutdownReason is not null;

    /// <summary>How long Akka waits for the phase.</summary>
    public TimeSpan Timeout => _shutdown.Timeout(Name);

    /// <summary>
    /// How long a task in this phase may take: less than <c>Timeout</c>, so that the task ends before Akka times the
    /// phase out.
    /// </summary>
    public TimeSpan MaxWait => Timeout > 2 * Margin ? Timeout - Margin : Timeout / 2;

    /// <summary>Adds a task that sends a message to an actor, and gives it a limited time to answer.</summary>
    public void Ask(IActorRef actor, object message, TimeSpan time) =>
        _shutdown.AddTask(Name, actor.Path.Name, () => AskAsync(actor, message, time));

    /// <summary>Adds the <see cref="ShutdownFlush"/> of one instance. For one caller at a time.</summary>
    public void AddFlush(IActorRef supervisor, TimeSpan time)
    {
        _flushes = _flushes.Add((supervisor, time));
        if (_flushes.Count == 1)
            _shutdown.AddTask(Name, supervisor.Path.Name, FlushAsync);
    }

    // The instances share the application's actors, so none may stop them before all have flushed.
    private async Task<Akka.Done> FlushAsync()
    {
        var (system, began) = (_shutdown.System, _shutdown.System.Scheduler.MonotonicClock);
        await FlushAll(TimeSpan.Zero, isLast: false).ConfigureAwait(false);
        if (system.Settings.CoordinatedShutdownTerminateActorSystem && Name == AkkaDefaults.FlushPhase)
            await FlushAll(system.Scheduler.MonotonicClock - began, isLast: true).ConfigureAwait(false);
        return Akka.Done.Instance;

        Task FlushAll(TimeSpan spent, bool isLast) => Task.WhenAll(
            from flush in _flushes
            let left = flush.Time - spent
            where left > TimeSpan.Zero
            select AskAsync(flush.Supervisor, new ShutdownFlush.Begin(left, isLast), left));
    }

    private async Task<Akka.Done> AskAsync(IActorRef actor, object message, TimeSpan time)
    {
        if (!LiveActor.HasStopped(actor))
            await Task.WhenAny(actor.Ask<object>(message, time + Margin), _shutdown.System.WhenTerminated)
                .Unwrap().ConfigureAwait(false);
        return Akka.Done.Instance;
    }

    // Returns whether Akka knows the flush phase, and another phase depends on it. Akka may not know the phase because
    // it reads the phases only once, and Akka.Cluster may have created the coordinated shutdown before the circuits
    // started. The dependency may be missing because an application's own depends-on list replaces the list in
    // reference.conf.
    private static bool IsConfigured(CoordinatedShutdown shutdown)
    {
        var phases = shutdown.System.Settings.Config.GetConfig(AkkaDefaults.Phases);
        try
        {
            shutdown.Timeout(AkkaDefaults.FlushPhase);
        }
        catch (ArgumentException)
        {
            return false;
        }
        return phases.Root.GetObject().Items.Keys.Any(phase =>
            phases.GetStringList($"\"{phase}\".depends-on").Contains(AkkaDefaults.FlushPhase));
    }
}
