using Akka.Actor;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Setups;

public sealed class KitLimitTests : TwoNodes
{
    [Fact]
    public void A_paused_node_still_handles_local_messages()
    {
        Start();
        B.IsPaused = true;

        Send(0, 1);
        B.Replica.Tell(1);
        Pass(1);
        Assert.Equal([1], Numbers);

        B.IsPaused = false;
        Drain();
        Assert.Equal([1, 0], Numbers);
    }

    [Fact]
    public async Task An_actor_on_a_dispatcher_of_its_own_runs_outside_the_calls_of_the_kit()
    {
        Start("journal-dispatcher.type = Dispatcher", "a");
        var journal = A.System.ActorOf(Act.Echo.WithDispatcher("journal-dispatcher"));
        Network.Settle();

        Assert.Equal("entry", await journal.Ask<string>("entry", Seconds(60)));
    }
}
