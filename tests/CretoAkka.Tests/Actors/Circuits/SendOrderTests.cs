using Akka.Actor;

namespace CretoAkka.Tests.Circuits;

/// <summary>Messages keep their order, whether they reach the circuit directly or through the supervisor.</summary>
[Trait("Rule", "queues")]
public sealed class SendOrderTests : IAsyncLifetime
{
    private const int Peers = 20;
    private const int Messages = 9_000;

    private readonly ActorSystem _system = ActorSystem.Create("ordered", "akka.loglevel = ERROR");

    [Fact]
    public async Task Messages_from_one_thread_to_a_new_peer_arrive_in_order_from_the_start()
    {
        var circuits = PeerCircuits.Get(_system);
        var arrived = new List<Task<int[]>>();
        for (var peer = 0; peer < Peers; peer++)
        {
            var all = new TaskCompletionSource<int[]>(TaskCreationOptions.RunContinuationsAsynchronously);
            var target = _system.ActorOf(Props.Create(() => new Keeper(all)));
            PeerId name = FormattableString.Invariant($"peer-{peer}");
            circuits.AddPeer(name, target);
            // Each round has a send, a broadcast, and a send after a circuit change that the supervisor relays.
            for (var message = 0; message < Messages; message += 3)
            {
                circuits.Send(name, message);
                circuits.Broadcast(message + 1);
                circuits.ForceClose(name, TimeSpan.FromHours(1 + message));
                circuits.Send(name, message + 2);
            }
            circuits.RemovePeer(name); // This peer must not receive later broadcasts.
            arrived.Add(all.Task);
        }

        foreach (var messages in await Task.WhenAll(arrived).WaitAsync(TimeSpan.FromMinutes(1)))
            Assert.Equal(Enumerable.Range(0, messages.Length), messages);
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _system.Terminate();

    private sealed class Keeper(TaskCompletionSource<int[]> all) : UntypedActor
    {
        private readonly List<int> _kept = [];

        protected override void OnReceive(object message)
        {
            _kept.Add((int)message);
            if (_kept.Count >= Messages)
                all.TrySetResult([.. _kept]);
        }
    }
}
