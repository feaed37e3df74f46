using Akka.Actor;
using Akka.Actor.Dsl;
using CretoAkka.Core.Circuits;
using CretoAkka.Tests.Support.Virtual;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Tests.FlowControl;

/// <summary>The target confirms each message, but takes longer for it than the session's shortest timeout.</summary>
[Trait("Rule", "confirmations")]
public sealed class TargetPaceTests : IDisposable
{
    private readonly VirtualNetwork _network = new() { Seed = 1, Hocon = "creto.session.ack = processed" };
    private readonly VirtualNode _a;
    private readonly VirtualNode _b;
    private int _done;

    public TargetPaceTests()
    {
        (_a, _b) = (_network.Start("a"), _network.Start("b"));
        _network.Wire("a", "b").Latency = _network.Wire("b", "a").Latency = TimeSpan.FromMilliseconds(20);
        _network.Limit("a", "b", bytesPerSecond: 12_500_000);
        _network.Introduce();
        Pass(3);
    }

    public void Dispose() => _network.Dispose();

    [Theory]
    [InlineData(1.5, 1_000_000)]
    [InlineData(2.5, 1_000_000)]
    [InlineData(2.5, 100)]
    [InlineData(8, 100)]
    public void A_steady_target_is_cut_off_only_until_its_pace_is_known(double seconds, int bytes)
    {
        Send(20, bytes);
        Work(5, seconds);
        Pass(0.5);
        var trips = _a.EventsOf<CircuitOpened>().Count;

        Work(15, seconds);

        Assert.Equal((CircuitState.Closed, trips), (_a.Circuits.GetState("b"), _a.EventsOf<CircuitOpened>().Count));
    }

    [Theory]
    [InlineData(1.3)]
    [InlineData(2.1)]
    [InlineData(4)]
    [InlineData(10)]
    public void One_confirmation_closes_the_circuit_within_a_few_round_trips(double hang)
    {
        Send(20, 100);
        Pass(hang);
        Assert.NotEqual(CircuitState.Closed, _a.Circuits.GetState("b"));

        Work(1, 0);
        Pass(0.4);

        Assert.Equal(CircuitState.Closed, _a.Circuits.GetState("b"));
    }

    [Theory]
    [InlineData(1, 3)]
    [InlineData(5, 35)]
    public void Neither_a_single_long_wait_nor_old_ones_hide_a_hang(int waits, int idleSeconds)
    {
        Send(waits, 100);
        Work(waits, 8);
        Pass(idleSeconds);

        Send(1, 100);
        Pass(2);

        Assert.NotEqual(CircuitState.Closed, _a.Circuits.GetState("b"));
    }

    [Theory]
    [InlineData(0.4)]
    [InlineData(3)]
    public void A_target_that_keeps_awaiting_replies_to_an_actor_soon_gets_them_at_once(double seconds)
    {
        var replies = 0;
        var asker = _b.System.ActorOf(actor => actor.Receive<string>((_, _) => replies++));
        Send(100, 30_000);
        for (var i = 0; i < 8; i++)
        {
            Work(2, seconds);
            _b.Circuits.GetActor("a").Tell(i, asker);
            _network.PassUntil(() => _a.Received.Senders.Count > i, TimeSpan.FromSeconds(1));
            Confirm(_a, i);
            _a.Received.Senders[i].Tell("reply", _a.Replica);
            var sentAt = _network.Now;
            _network.PassUntil(() => replies > i, TimeSpan.FromMinutes(1));

            Assert.InRange((_network.Now - sentAt).TotalSeconds, 0, i < 2 ? 2.5 : 0.1);
        }
    }

    private static void Confirm(VirtualNode node, int index)
    {
        var delivery = node.Received.Messages.OfType<Delivery>().ElementAt(index);
        node.Circuits.Supervisor.Tell(new Processed(delivery.Peer, delivery.Number));
    }

    private void Send(int count, int bytes)
    {
        for (var i = 0; i < count; i++)
            _a.Circuits.Send("b", new byte[bytes]);
    }

    private void Work(int messages, double secondsEach)
    {
        for (var i = 0; i < messages; i++)
        {
            Pass(secondsEach);
            Confirm(_b, _done++);
        }
    }

    private void Pass(double seconds) => _network.Pass(TimeSpan.FromSeconds(seconds));
}
