using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Dispatch;

namespace CretoAkka.Testing;

/// <summary>
/// Runs the actors of several systems on the test's thread, one message at a time. A seed picks the next mailbox. Any
/// thread may send messages to the actors.
/// </summary>
internal sealed class RunQueue(int seed, ForeignWakeUps wakeUps)
{
    /// <summary>How many messages the actors may handle while the time stands still.</summary>
    public const int MaxRuns = 2_000_000;

    private const string InternalDispatcher = "akka.actor.internal-dispatcher";

    private const string Hocon = $$"""
        {{MailboxExecutor.Hocon}}
        akka.actor.default-dispatcher.type = Dispatcher
        akka.actor.internal-dispatcher.type = Dispatcher
        akka.loggers-dispatcher = {{InternalDispatcher}}
        akka.scheduler.implementation = "CretoAkka.Testing.SeededScheduler, CretoAkka.Testing"
        # Remoting would block the test's thread at its start, waiting for actors that only that thread can run.
        akka.actor.provider = local
        # Otherwise a pool thread would stop this listener while the queue runs.
        akka.log-dead-letters-during-shutdown = on
        """;

    private readonly object _changed = new();
    private Random _random = new(seed);

    // Akka's guardians and the loggers run first and draw no number, so that logging does not change the history.
    private readonly Queue<Action> _internal = [];

    // Mailboxes are sorted by age, not by when they got work. Akka tells children and watchers in the order of their
    // hash codes, which differs from run to run.
    private readonly SortedList<long, Action> _ready = [];
    private readonly ConditionalWeakTable<IRunnable, StrongBox<long>> _numbers = [];
    private long _mailboxes;

    private volatile Thread? _startingThread;
    private bool _isRestless;

    /// <summary>Creates an actor system whose actors this queue runs.</summary>
    /// <param name="name">The name of the system.</param>
    /// <param name="config">The settings of the system.</param>
    /// <param name="setup">Further setups of the system.</param>
    /// <param name="run">Runs one message of a mailbox of the default dispatcher, when its turn has come.</param>
    public ActorSystem CreateSystem(string name, Config config, ActorSystemSetup setup, Action<IRunnable> run)
    {
        config = ConfigurationFactory.ParseString(Hocon).WithFallback(config);
        ActorSystem? system = null;
        var executor = new MailboxExecutor((dispatcher, mailbox) =>
        {
            wakeUps.OnWoken(system, mailbox);
            Execute(dispatcher, mailbox, run);
        });
        setup = setup.And(BootstrapSetup.Create().WithConfig(config)).And(executor);
        _startingThread = Thread.CurrentThread;
        try
        {
            return system = ActorSystem.Create(name, setup);
        }
        finally
        {
            _startingThread = null;
        }
    }

    /// <summary>Returns a thread-safe source of nonces that depends only on the seed.</summary>
    public Func<ulong> CreateNonces()
    {
        var nonces = new Random(_random.Next());
        return () =>
        {
            lock (nonces)
                return (ulong)nonces.NextInt64(long.MinValue, long.MaxValue);
        };
    }

    /// <summary>Runs the actors until none has work.</summary>
    /// <param name="refill">Called when no actor has work. Returns whether it has given them more.</param>
    /// <returns>False if the actors still have work after <see cref="MaxRuns"/> messages.</returns>
    public bool TryDrain(Func<bool>? refill = null)
    {
        var runs = 0;
        do
        {
            while (runs < MaxRuns && TryRunNext())
                runs++;
        }
        while (refill?.Invoke() == true && runs < MaxRuns);
        _isRestless = runs == MaxRuns;
        return !_isRestless;
    }

    /// <summary>Terminates an actor system. Returns false if that takes longer than a timeout in real time.</summary>
    /// <remarks>
    /// Akka begins and ends the termination on pool threads. The queue is drained before and after, and then gets a
    /// new seed, so that the timing of those threads does not change the history.
    /// </remarks>
    public bool TryTerminate(Func<Task> terminate, TimeSpan timeout)
    {
        if (!_isRestless)
            TryDrain();
        var nextSeed = _random.Next();
        var ended = terminate().WaitAsync(timeout);
        ended.ConfigureAwait(false).GetAwaiter().OnCompleted(Wake);
        while (WaitForWork(ended))
            TryRunNext();
        if (!_isRestless)
            TryDrain();
        _random = new(nextSeed);
        return ended.IsCompletedSuccessfully;
    }

    private void Execute(string dispatcher, IRunnable mailbox, Action<IRunnable> run)
    {
        if (dispatcher is InternalDispatcher && _startingThread == Thread.CurrentThread)
            PoolContext.Run(mailbox.Run); // ActorSystem.Create blocks this thread until the loggers have answered.
        else if (dispatcher is InternalDispatcher || dispatcher == Dispatchers.DefaultDispatcherId)
            Enqueue(mailbox, isInternal: dispatcher is InternalDispatcher, run);
        else
            ThreadPool.UnsafeQueueUserWorkItem(mailbox, preferLocal: false);
    }

    private void Enqueue(IRunnable mailbox, bool isInternal, Action<IRunnable> run)
    {
        lock (_changed)
        {
            if (isInternal)
                _internal.Enqueue(mailbox.Run);
            else
                _ready.Add(_numbers.GetValue(mailbox, _ => new(++_mailboxes)).Value, () => run(mailbox));
            Monitor.Pulse(_changed);
        }
    }

    private bool TryRunNext()
    {
        if (RemoveNext() is not { } next)
            return false;
        PoolContext.Run(next);
        return true;
    }

    private Action? RemoveNext()
    {
        lock (_changed)
        {
            if (_internal.TryDequeue(out var next) || _ready.Count == 0)
                return next;
            var index = _random.Next(_ready.Count);
            next = _ready.GetValueAtIndex(index);
            _ready.RemoveAt(index);
            return next;
        }
    }

    private bool WaitForWork(Task until)
    {
        lock (_changed)
        {
            while (_internal.Count + _ready.Count == 0 && !until.IsCompleted)
                Monitor.Wait(_changed);
            return !until.IsCompleted;
        }
    }

    private void Wake()
    {
        lock (_changed)
            Monitor.Pulse(_changed);
    }
}
