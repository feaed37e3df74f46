using Akka.Actor;
using CretoAkka.Channels.Shutdown;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Instances;

[Trait("Rule", "orderly-stop")]
public sealed class InstanceStopTests : RemoteNetworkTest
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task An_instance_waits_for_an_actor_that_handles_a_message_of_another_instance()
    {
        const string Bulk = "creto.instances.bulk { }\nakka.loglevel = WARNING";
        var (a, b) = (Node("a", more: Bulk), Node("b", more: Bulk));
        var probe = CreateTestProbe();
        b.System.ActorOf(Props.Create(() => new Busy(probe)), "busy");
        PeerCircuits.Get(b.System, "bulk");
        var bulk = PeerCircuits.Get(a.System, "bulk");
        bulk.AddPeer("b", b.AddressOf("busy"));
        bulk.Send("b", "work");
        await probe.ExpectMsgAsync("work", Await.Limit);
        b.System.EventStream.Subscribe(probe, typeof(Akka.Event.Warning));

        b.Circuits.Supervisor.Tell(new ShutdownFlush.Begin(Seconds(3)));

        await probe.FishForMessageAsync(
            line => $"{line}".Contains("/user/busy", StringComparison.Ordinal), Seconds(30));
    }

    private sealed class Busy : ReceiveActor
    {
        public Busy(IActorRef probe) => ReceiveAnyAsync(message =>
        {
            probe.Tell(message);
            return new TaskCompletionSource().Task;
        });
    }
}
