using Akka.Actor;
using CretoAkka.Configuration;
using CretoAkka.Quorums;
using Microsoft.Extensions.Time.Testing;

namespace CretoAkka.Tests.Quorums;

/// <summary>The system's timers may fire a little before its clock has reached their time.</summary>
public sealed class EarlyTimerTests
{
    [Fact]
    public async Task A_quorum_call_ends_at_its_timeout_although_its_timer_has_fired_early()
    {
        var time = new EarlyTime();
        var config = CretoConfiguration.Reference.WithText(
            "creto { node = a, quorum { fault-model = crash, members { a = 1 } } }, akka.loglevel = OFF", "test");
        using var system = ActorSystem.Create(
            "a", BootstrapSetup.Create().WithConfig(config.ToConfig()).And(new PeerCircuitsSetup { Time = time }));
        var circuits = PeerCircuits.Get(system);
        circuits.AddPeer("a", system.ActorOf(Props.Empty));
        var call = circuits.AskQuorum<string>("read", new() { Timeout = Seconds(2) });

        time.Advance(Seconds(2) - EarlyTime.Lead);
        Assert.False(call.IsCompleted);
        time.Advance(EarlyTime.Lead);

        await Assert.ThrowsAsync<NoQuorumException>(() => call.WaitAsync(Await.Limit));
    }

    private sealed class EarlyTime : FakeTimeProvider
    {
        public static readonly TimeSpan Lead = Ms(5);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, dueTime > Lead ? dueTime - Lead : dueTime, period);
    }
}
