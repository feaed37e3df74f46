using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.TestKit;
using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;

namespace CretoAkka.Testing;

/// <summary>
/// Runs the circuits of one actor system in virtual time, for fast and exact tests. Time passes only when the test
/// calls <see cref="Pass"/>. Not thread-safe.
/// </summary>
/// <remarks>
/// Create the actor system by passing the result of <see cref="Setup"/> to <c>ActorSystem.Create</c> or to the
/// constructor of a TestKit.
/// </remarks>
/// <example>
/// <code>
/// using var system = ActorSystem.Create("test", VirtualCircuits.Setup());
/// var circuits = VirtualCircuits.Of(system);
/// circuits.Bring("node-2", CircuitState.Open);
/// circuits.Pass(TimeSpan.FromSeconds(30));
/// circuits.Transitions.Expect("node-2", CircuitState.Open, CircuitState.HalfOpen);
/// </code>
/// </example>
public sealed class VirtualCircuits
{
    internal const string Scheduler = $"akka.scheduler.implementation = \"{VirtualScheduler.TypeName}\"";

    private const string Virtual = $"{Scheduler}\nakka.loglevel = WARNING";

    // Handling a message can cause more messages, so Settle waits for the actors three times. Round 1 covers the
    // messages that are already in the mailboxes. Round 2 covers the messages that a gate sent while handling a timer.
    // Round 3 covers the circuit actors of any peers that were added during the earlier rounds.
    private const int Rounds = 3;

    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(50);

    private static readonly ConditionalWeakTable<ActorSystem, VirtualCircuits> OfSystems = [];

    private readonly VirtualTime _time;
    private readonly TestScheduler _scheduler;
    private readonly ProblemLog _problems;
    private readonly List<IActorRef> _actors = [];

    private VirtualCircuits(ActorSystem system, VirtualTime time)
    {
        _time = time;
        _time.Follow(system);
        _scheduler = (TestScheduler)system.Scheduler;
        _problems = new(system);
        Circuits = PeerCircuits.Get(system);
        Transitions = new TransitionLog(system, time, Settle);
    }

    /// <summary>The circuits under test.</summary>
    public PeerCircuits Circuits { get; }

    /// <summary>The clock of the actor system. Pass it to your own code that needs a clock.</summary>
    public TimeProvider Time => _time;

    /// <summary>Records and asserts the state changes of the circuits.</summary>
    public TransitionLog Transitions { get; }

    /// <summary>Returns the setup for an actor system with virtual time.</summary>
    /// <param name="settings">
    /// The settings of the circuits. If null, they are read from the configuration of the system.
    /// </param>
    /// <param name="hocon">HOCON that overrides the configuration of Akka and of this library.</param>
    public static ActorSystemSetup Setup(CretoSettings? settings = null, string hocon = "") => ActorSystemSetup.Create(
        BootstrapSetup.Create().WithConfig(
            TestHocon.Read(Virtual, (hocon, nameof(hocon))).WithFallback(TestKitBase.DefaultConfig)),
        new PeerCircuitsSetup { Settings = settings, Time = new VirtualTime() });

    /// <summary>
    /// Returns the virtual circuits of an actor system that was created with <see cref="Setup"/>. Every call returns
    /// the same object, which records the transitions from the first call on.
    /// </summary>
    /// <exception cref="InvalidOperationException">The actor system does not have virtual time.</exception>
    public static VirtualCircuits Of(ActorSystem system)
    {
        var setup = system.Settings.Setup.Get<PeerCircuitsSetup>();
        return setup is { HasValue: true, Value.Time: VirtualTime time }
            ? OfSystems.GetValue(system, key => new(key, time))
            : throw new InvalidOperationException(
                $"The time of actor system '{system.Name}' is not virtual: create it with VirtualCircuits.Setup(), or "
                + "call WithVirtualTime() on its builder.");
    }

    /// <summary>
    /// Makes <see cref="Settle"/>, and the methods that call it, also wait for one of your own actors.
    /// </summary>
    public void Include(IActorRef actor) => _actors.Add(actor);

    /// <summary>
    /// Waits until the circuits, and the actors given to <see cref="Include"/>, have handled all messages sent so far.
    /// </summary>
    /// <exception cref="CircuitAssertionException">An actor did not answer within 20 s of real time.</exception>
    public void Settle()
    {
        for (var round = 0; round < Rounds; round++)
            SettleBarrier.Ask(Circuits, _actors)();
    }

    /// <summary>
    /// Advances the virtual time in steps of 50 ms. After each step, waits until all messages are handled.
    /// </summary>
    /// <remarks>
    /// The actors need those waits to set their next timers. Call this method before you expect an effect of a timer,
    /// such as a queued message from a circuit that has closed, or a recorded latency in the statistics.
    /// </remarks>
    /// <param name="span">How much virtual time passes.</param>
    /// <exception cref="CircuitAssertionException">An actor did not answer within 20 s of real time.</exception>
    public void Pass(TimeSpan span)
    {
        for (var left = span; left > TimeSpan.Zero; left -= Step)
        {
            Settle();
            _scheduler.Advance(left < Step ? left : Step);
        }
        Settle();
    }

    /// <summary>Advances the time until a condition is true.</summary>
    /// <param name="holds">Returns true when the condition to wait for is met.</param>
    /// <param name="atMost">How much virtual time may pass before the test fails.</param>
    /// <exception cref="CircuitAssertionException">
    /// The condition was still false after <paramref name="atMost"/>, or an actor did not answer. In the first case,
    /// the message lists the warnings, the errors and the refused messages.
    /// </exception>
    public void PassUntil(Func<bool> holds, TimeSpan atMost)
    {
        Settle();
        for (var end = _time.Elapsed + atMost; !holds(); Pass(Step))
        {
            if (_time.Elapsed >= end)
                throw new CircuitAssertionException(ProblemLog.DescribeTimeout(atMost, [_problems]));
        }
    }

    /// <summary>
    /// Drives a peer's circuit into a state through normal transitions. The circuit is first reset to closed. For open
    /// and half-open, enough failures are then recorded to open it. For half-open, the open period then passes. Adds
    /// the peer if it is unknown. The counters and events that these steps cause are not undone.
    /// </summary>
    /// <remarks>
    /// A circuit that has closed sends its waiting messages at a limited rate. For closed, time therefore passes while
    /// such messages keep leaving. No time passes if no message waits.
    /// </remarks>
    /// <param name="peer">The peer whose circuit is changed.</param>
    /// <param name="state">The state to reach.</param>
    /// <exception cref="CircuitAssertionException">
    /// The circuit cannot reach the state: its mode, a quarantine or the isolation budget forbids it.
    /// </exception>
    public void Bring(PeerId peer, CircuitState state)
    {
        Circuits.Reset(peer);
        var policy = Circuits.GetSettings(peer).Circuit;
        for (var i = 0; state != CircuitState.Closed && i < policy.FailureThreshold; i++)
            Circuits.RecordFailure(peer);
        Settle();
        if (state == CircuitState.HalfOpen && Circuits.GetState(peer) == CircuitState.Open)
            Pass(policy.OpenTimeout);
        if (state == CircuitState.Closed)
            PassWhileMessagesLeave(peer);
        var (reached, mode) = (Circuits.GetStats(peer).State, Circuits.GetStats(peer).Mode);
        CircuitAssertionException.ThrowUnless(
            reached == state,
            $"The circuit of {peer} is {reached} in mode {mode}, and cannot become {state}: its mode, its "
            + "quarantine or the limit on open circuits prevents it.");
    }

    private void PassWhileMessagesLeave(PeerId peer)
    {
        // At a low drain rate, the gap between two messages is longer than a step.
        var rate = Circuits.Settings.Fallback.DrainRate;
        var maxGap = rate == 0 ? Step : Step + TimeSpan.FromSeconds(1.0 / rate);
        var (waiting, lastLeft) = (Circuits.GetMessages(peer).Queued, _time.Elapsed);
        while (waiting > 0 && _time.Elapsed - lastLeft < maxGap)
        {
            Pass(Step);
            if (Circuits.GetMessages(peer).Queued is var remaining && remaining < waiting)
                (waiting, lastLeft) = (remaining, _time.Elapsed);
        }
    }
}
