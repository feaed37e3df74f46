using Akka.Actor;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Replies;

/// <summary>
/// Actors of b watch and unwatch senders of a, which stop, while the link is cut and the queues overflow. The model is
/// Akka's rule: a watch that is still on when its actor stops gives one <see cref="Terminated"/>.
/// </summary>
[Trait("Rule", "replies")]
[Trait("Category", "CpuBound")]
public sealed class WatchProperties : TwoNodes
{
    private const int Workers = 12;
    private const int Watchers = 3;

    private readonly HashSet<(int Watcher, int Worker)> _watches = [];
    private readonly HashSet<int> _stopped = [];
    private readonly List<(int Watcher, int Worker)> _told = [];

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, RandomRuns.Of(90))];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Exactly_the_watches_on_stopped_actors_give_Terminated(int seed)
    {
        var random = new Random(seed);
        Start("creto.circuit-breaker.fallback { max-queue-size = 10, max-queue-time = 4s, grace-period = 1s }");
        var workers = Enumerable.Range(0, Workers).Select(_ => A.System.ActorOf(Props.Empty)).ToList();
        workers.ForEach(worker => A.Circuits.GetActor("b").Tell("hello", worker));
        Pass(0.1);
        var senders = B.Received.Senders.ToList();
        var watchers = Enumerable.Range(0, Watchers).Select(number => StartWatcher(number, senders)).ToList();

        for (var step = 0; step < 80; step++)
        {
            var (watcher, worker) = (random.Next(Watchers), random.Next(Workers));
            switch (random.Next(12))
            {
                case < 5 when _watches.Add((watcher, worker)):
                    watchers[watcher].Tell((worker, true));
                    break;
                case 5 or 6 or 7 when !_stopped.Contains(worker) && _watches.Remove((watcher, worker)):
                    watchers[watcher].Tell((worker, false));
                    break;
                case 8 when _stopped.Add(worker):
                    A.System.Stop(workers[worker]);
                    break;
                case 9:
                    Network.Wire("a", "b").IsCut = Network.Wire("b", "a").IsCut = !Network.Wire("a", "b").IsCut;
                    break;
                case 10:
                    Flood();
                    break;
                case 11:
                    Pass(random.Next(6));
                    break;
            }
            Pass(0.02);
            Assert.All(_told, told => Assert.Contains(told.Worker, _stopped));
        }
        Network.Wire("a", "b").IsCut = Network.Wire("b", "a").IsCut = false;
        Pass(10);
        Assert.Equal(_watches.Where(watch => _stopped.Contains(watch.Worker)).Order(), _told.Order());
        workers.ForEach(A.System.Stop);
        Pass(1);

        Assert.Equal(_watches.Order(), _told.Order());
        Assert.Empty(A.Errors.Concat(B.Errors));
    }

    [Fact]
    public void Many_watchers_of_one_sender_cost_the_peer_one_message()
    {
        Start();
        A.Circuits.GetActor("b").Tell("hello", A.System.ActorOf(Props.Empty));
        Pass(0.1);

        for (var watcher = 0; watcher < Watchers; watcher++)
            StartWatcher(watcher, [.. B.Received.Senders]).Tell((0, true));
        Pass(1);

        Assert.Equal(1, B.Circuits.GetMessages("a").Ledger.Delivered);
    }

    // More than a window and more than a queue, in both directions.
    private void Flood()
    {
        for (var i = 0; i < 30; i++)
        {
            A.Circuits.Send("b", new byte[20_000]);
            B.Circuits.Send("a", new byte[20_000]);
        }
    }

    private IActorRef StartWatcher(int number, List<IActorRef> senders) => B.System.ActorOf(Act.On((message, context) =>
    {
        if (message is (int worker, bool isOn))
            _ = isOn ? context.Watch(senders[worker]) : context.Unwatch(senders[worker]);
        else if (message is Terminated ended)
            _told.Add((number, senders.IndexOf(ended.ActorRef)));
    }));
}
