using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Dispatch;
using Akka.Event;
using CretoAkka.Configuration;

namespace CretoAkka.Tests.Restarts;

/// <summary>A real actor system with a logger of its own stops while a message waits for a peer.</summary>
[Trait("Rule", "orderly-stop")]
public sealed class StopWarningTests
{
    private static readonly ConditionalWeakTable<ActorSystem, ConcurrentQueue<string>> Logs = [];

    [Fact]
    public async Task The_logger_gets_the_warning_although_an_actor_hangs_in_its_stop()
    {
        var (system, circuits) = Start();
        using var release = new ManualResetEventSlim();
        circuits.Send("two", "vote");
        await StartActorAsync(system, release.Wait);

        var stop = system.Terminate();
        try
        {
            await Await.ThatAsync(() => Drops(system).Any(), "the logger has the warning");
        }
        finally
        {
            release.Set();
            await stop;
        }

        Assert.Contains("dropped 1 ", Assert.Single(Drops(system)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("100ms")]
    [InlineData("0s")]
    public async Task A_logger_with_a_backlog_gets_the_warning_about_the_last_message_of_the_last_actor(string flush)
    {
        var (system, circuits) = Start($"""
            akka.loggers = ["{typeof(QuickLogger).AssemblyQualifiedName}", "{typeof(Logger).AssemblyQualifiedName}"]
            creto.session.flush-timeout = {flush}
            """);
        using var ended = new ManualResetEventSlim();
        await StartActorAsync(system, () =>
        {
            ended.Wait();
            for (var i = 0; i < 3000; i++)
                system.Log.Warning("The store closes");
            circuits.Send("two", "goodbye");
        });

        var stop = system.Terminate();
        await Await.ThatAsync(() => !IsRunning(circuits.Supervisor), "the circuits have stopped");
        ended.Set();
        await stop;

        Assert.Contains("dropped 1 ", Assert.Single(Drops(system)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_logger_that_hangs_does_not_keep_the_node_from_stopping()
    {
        var (system, circuits) = Start();
        circuits.Send("two", "vote");
        system.Log.Warning(Logger.Hang);

        var stop = system.Terminate();

        await Await.ThatAsync(() => stop.IsCompleted, "the node has stopped");
    }

    [Theory]
    [InlineData("on")]
    [InlineData("off")]
    public async Task The_end_of_the_actor_system_is_no_error(string isCoordinated)
    {
        var (system, circuits) = Start($"akka.coordinated-shutdown.run-by-actor-system-terminate = {isCoordinated}");
        circuits.Send("two", "vote");
        await Await.ThatAsync(() => circuits.GetMessages("two").Queued == 1, "the message waits");
        for (var i = 0; i < 10_000; i++) // The guardian then takes a while to stop all its children.
            system.ActorOf(Props.Empty);

        await system.Terminate();

        Assert.Single(Drops(system));
        Assert.DoesNotContain(Logs.GetOrCreateValue(system), line => line.Contains("ERROR", StringComparison.Ordinal));
    }

    private static (ActorSystem, PeerCircuits) Start(string hocon = "")
    {
        var system = ActorSystem.Create("one", CretoConfiguration.Reference.WithText($$"""
            akka { loglevel = WARNING, stdout-loglevel = OFF, logger-startup-timeout = 60s, actor.provider = local }
            akka.loggers = ["{{typeof(Logger).AssemblyQualifiedName}}"]
            creto.session.flush-timeout = 100ms
            {{hocon}}
            """, "node.conf").ToConfig());
        var circuits = PeerCircuits.Get(system);
        circuits.ExpectConnection("two", "/user/replica");
        return (system, circuits);
    }

    private static bool IsRunning(IActorRef actor) =>
        ((ActorRefWithCell)((ActorRefWithCell)actor).Parent).Children.Contains(actor);

    private static Task<ActorIdentity> StartActorAsync(ActorSystem system, Action atStop) =>
        system.ActorOf(Props.Create(() => new Store(atStop))).Ask<ActorIdentity>(new Identify(1));

    private static IEnumerable<string> Drops(ActorSystem system) =>
        Logs.GetOrCreateValue(system).Where(line => line.Contains("and dropped", StringComparison.Ordinal));

    public sealed class Logger : ReceiveActor, IRequiresMessageQueue<ILoggerMessageQueueSemantics>
    {
        public const string Hang = "The sink never answers";

        public Logger()
        {
            Receive<InitializeLogger>(_ => Sender.Tell(new LoggerInitialized()));
            ReceiveAsync<Warning>(line => $"{line.Message}" == Hang, _ => new TaskCompletionSource().Task);
            Receive<LogEvent>(line => Logs.GetOrCreateValue(Context.System).Enqueue($"{line} {line.Message}"));
        }
    }

    public sealed class QuickLogger : ReceiveActor, IRequiresMessageQueue<ILoggerMessageQueueSemantics>
    {
        public QuickLogger()
        {
            Receive<InitializeLogger>(_ => Sender.Tell(new LoggerInitialized()));
            Receive<LogEvent>(_ => { });
        }
    }

    private sealed class Store(Action atStop) : ReceiveActor
    {
        protected override void PostStop() => atStop();
    }
}
