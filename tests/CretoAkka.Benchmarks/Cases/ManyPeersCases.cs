using System.Diagnostics;
using Akka.Actor;
using CretoAkka.Benchmarks.Ratios;

namespace CretoAkka.Benchmarks.Cases;

/// <summary>Measures how the cost of calls, and of adding and removing peers, grows with the number of peers.</summary>
internal sealed class ManyPeersCases : IAsyncDisposable
{
    private const int Few = 10;
    private const int Many = 1_000;
    private const int Huge = 100_000;
    private const int SlowRounds = 6; // Six samples are the fewest that give a 95 % interval for the median.

    private readonly MeasuredNode _few = new(Few);
    private readonly MeasuredNode _many = new(Many);
    private readonly MeasuredNode _huge = new(Huge);
    private readonly MeasuredNode _churning = new(peers: 0, maxPeers: Huge);
    private readonly ActorSystem _plain = MeasuredNode.QuietSystem("plain");
    private readonly Dictionary<MeasuredNode, CallCount> _counts;

    public ManyPeersCases() =>
        _counts = new[] { _few, _many, _huge }.ToDictionary(node => node, node => new CallCount(node.Circuits));

    public IEnumerable<Comparison> All()
    {
        var few = Workload.Sync("among 10", times => Call(_few, times));
        yield return new Comparison(
            "many-peers/calls-1k", "calls of ten peers among 1,000",
            Workload.Sync("among 1,000", times => Call(_many, times)), few, 1.0)
        {
            Bound = Comparison.HardlyGrows,
            Check = CheckCounts,
        };
        yield return new Comparison(
            "many-peers/calls-100k", "calls of ten peers among 100,000",
            Workload.Sync("among 100,000", times => Call(_huge, times)),
            few, 0.99)
        {
            Bound = Comparison.HardlyGrows,
            Check = CheckCounts,
        };
        yield return new Comparison(
            "many-peers/churn", "creating and removing 100,000 peers", Workload.Custom("peers", AddAndRemove),
            Workload.Custom("as many plain FSM actors", AddAndRemoveFsms), 1.7)
        {
            Times = Huge,
            MaxRounds = SlowRounds,
            Check = CheckNoPeersLeft,
        };
        yield return new Comparison(
            "many-peers/churn-growth", "the same, a peer among 100,000", Workload.Custom("100,000 peers", AddAndRemove),
            Workload.Custom("10,000 peers", async _ => await AddAndRemove(Huge / 10)), 1.1)
        {
            Bound = Comparison.HardlyGrows,
            Times = Huge,
            MaxRounds = SlowRounds,
        };
    }

    public async ValueTask DisposeAsync()
    {
        await _few.DisposeAsync();
        await _many.DisposeAsync();
        await _huge.DisposeAsync();
        await _churning.DisposeAsync();
        await _plain.Terminate();
    }

    private void Call(MeasuredNode node, int times)
    {
        for (var i = 0; i < times; i++)
            Operations.Result(node.Circuits.ExecuteAsync(CalledPeers[i % Few], Operations.Immediate, i));
        for (var peer = 0; peer < Few; peer++)
            _counts[node].Add(CalledPeers[peer], (times - peer + Few - 1) / Few);
    }

    private Task<string?> CheckCounts() =>
        Task.FromResult(
            _counts.Values.Select(count => count.Difference()).FirstOrDefault(difference => difference is not null));

    private static readonly PeerId[] CalledPeers = [.. Enumerable.Range(0, Few).Select(MeasuredNode.Peer)];

    private async Task<double> AddAndRemove(int times)
    {
        var parent = (ActorRefWithCell)_churning.Circuits.Supervisor;
        var before = parent.Children.Count();
        var started = Stopwatch.GetTimestamp();
        for (var i = 0; i < times; i++)
            _churning.Circuits.AddPeer(MeasuredNode.Peer(i));
        for (var i = 0; i < times; i++)
            _churning.Circuits.RemovePeer(MeasuredNode.Peer(i));
        await MeasuredNode.DrainMailbox(_churning.Circuits.Supervisor);
        await AwaitChildCount(parent, before);
        return Stopwatch.GetElapsedTime(started).TotalNanoseconds / times;
    }

    private async Task<double> AddAndRemoveFsms(int times)
    {
        var parent = _plain.ActorOf(Props.Create(() => new Parent()));
        var started = Stopwatch.GetTimestamp();
        for (var i = 0; i < times; i++)
            parent.Tell(new AddChild(MeasuredNode.Peer(i).Value));
        for (var i = 0; i < times; i++)
            parent.Tell(new RemoveChild(MeasuredNode.Peer(i).Value));
        await MeasuredNode.DrainMailbox(parent);
        await AwaitChildCount((ActorRefWithCell)parent, 0);
        return Stopwatch.GetElapsedTime(started).TotalNanoseconds / times;
    }

    private static async Task AwaitChildCount(ActorRefWithCell parent, int count)
    {
        while (parent.Children.Count() > count)
            await MeasuredNode.DrainMailbox(parent);
    }

    private Task<string?> CheckNoPeersLeft() => Task.FromResult(
        _churning.Circuits.GetPeers().Count == 0 ? null : "peers are left behind");

    private sealed record AddChild(string Name);

    private sealed record RemoveChild(string Name);

    private sealed class Parent : UntypedActor
    {
        private readonly Dictionary<string, IActorRef> _children = new(StringComparer.Ordinal);

        protected override void OnReceive(object message)
        {
            switch (message)
            {
                case AddChild add:
                    _children[add.Name] = Context.ActorOf(Props.Create(() => new PlainFsm()), add.Name);
                    break;
                case RemoveChild remove when _children.Remove(remove.Name, out var child):
                    Context.Stop(child);
                    break;
            }
        }
    }

    private sealed class PlainFsm : FSM<int, object>
    {
        public PlainFsm()
        {
            StartWith(0, this);
            When(0, _ => Stay());
            When(1, _ => Stay());
            When(2, _ => Stay());
            Initialize();
        }
    }
}
