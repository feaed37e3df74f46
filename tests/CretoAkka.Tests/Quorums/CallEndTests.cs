using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Actor.Dsl;
using CretoAkka.Configuration;
using CretoAkka.Quorums;
using Microsoft.Extensions.Time.Testing;

namespace CretoAkka.Tests.Quorums;

/// <summary>The end of a quorum call, on real threads. Of three members, c never answers.</summary>
public sealed class CallEndTests : IDisposable
{
    private static readonly AskQuorumOptions<int> Patient = new() { Timeout = TimeSpan.FromHours(1) };
    private static readonly AskQuorumOptions<int> Hopeless = Patient with { Needed = rule => rule.Total };

    private readonly FakeTimeProvider _time = new();
    private readonly AsyncLocal<object> _ambient = new();
    private readonly RecordingRef _silent;
    private readonly ActorSystem _system;
    private readonly PeerCircuits _circuits;

    public CallEndTests()
    {
        var config = CretoConfiguration.Reference.WithText("""
            creto.quorum { fault-model = crash, members { a = 1, b = 1, c = 1 } }
            akka.loglevel = OFF
            akka.actor.default-dispatcher.executor = fork-join-executor
            """, "test");
        var setup = BootstrapSetup.Create().WithConfig(config.ToConfig()).And(new PeerCircuitsSetup { Time = _time });
        _system = ActorSystem.Create("a", setup);
        _circuits = PeerCircuits.Get(_system);
        _circuits.AddPeer("a", Echo());
        _circuits.AddPeer("b", Echo());
        _circuits.AddPeer("c", _silent = new(_system));
    }

    public void Dispose() => _system.Dispose();

    [Fact]
    public async Task The_caller_continues_on_the_thread_pool_and_not_on_the_dispatcher()
    {
        using var source = new CancellationTokenSource();
        var isOnPool = _circuits.AskQuorum(1, Hopeless, source.Token).ContinueWith(
            _ => Thread.CurrentThread.IsThreadPoolThread, default, TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default);

        Echo(source.Cancel).Tell(0);

        Assert.True(await isOnPool.WaitAsync(Await.Limit));
    }

    [Fact]
    public async Task A_call_ends_with_its_actor_system_and_a_later_call_fails_at_once()
    {
        var call = _circuits.AskQuorum(1, Hopeless);
        await _circuits.AskQuorum(2, Patient); // Now a and b have answered, so their end cannot fail the first call.

        await _system.Terminate();

        foreach (var ended in new[] { call, _circuits.AskQuorum(1, Patient) })
        {
            var failure = await Assert.ThrowsAsync<NoQuorumException>(() => ended.WaitAsync(Await.Limit));
            Assert.Equal("this node has stopped", failure.Reasons["c"]);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_ended_call_holds_nothing_of_its_caller(bool cancels)
    {
        var traces = await Task.Run(() => CallAsync(cancels));

        await Await.ThatAsync(
            () =>
            {
                GC.Collect();
                return !Array.Exists(traces, trace => trace.IsAlive);
            },
            "the caller's state is collected");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_ended_call_waits_for_late_replies_only_for_the_request_timeout(bool cancels)
    {
        var sender = new TaskCompletionSource<IActorRef>();
        _circuits.AddPeer("c", _system.ActorOf(actor => actor.ReceiveAny((_, at) => sender.SetResult(at.Sender))));
        await CallAsync(cancels);
        _system.ActorOf(watcher =>
        {
            watcher.OnPreStart = context => context.Watch(sender.Task.Result);
            watcher.Receive<Terminated>((_, _) => _silent.Tell("ended"));
        });

        // The caller may resume before the round has set its timer, so one step of the clock could miss that timer.
        var limit = _time.GetUtcNow() + TimeSpan.FromMinutes(30);
        _time.Advance(Seconds(10));
        await Await.ThatAsync(
            () =>
            {
                if (_time.GetUtcNow() < limit)
                    _time.Advance(Seconds(1));
                return _silent.Messages.Contains("ended");
            },
            "the request has ended");
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private async Task<WeakReference[]> CallAsync(bool cancels)
    {
        using var source = new CancellationTokenSource();
        var state = _ambient.Value = new object();
        Task call = _circuits.AskQuorum(1, cancels ? Hopeless : Patient, source.Token);
        if (cancels)
            await source.CancelAsync();
        await call.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return [new(state), new(source)];
    }

    private IActorRef Echo(Action? before = null) => _system.ActorOf(actor => actor.ReceiveAny((message, context) =>
    {
        before?.Invoke();
        context.Sender.Tell(message);
    }));
}
