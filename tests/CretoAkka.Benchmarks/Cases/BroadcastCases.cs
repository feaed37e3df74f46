using System.Diagnostics;
using Akka.Actor;
using CretoAkka.Benchmarks.Ratios;

namespace CretoAkka.Benchmarks.Cases;

/// <summary>
/// Measures the latency of a broadcast to healthy peers while a third of the circuits are open and have full queues.
/// </summary>
internal sealed class BroadcastCases : IAsyncDisposable
{
    private const int Peers = 100;
    private const int Open = 33;
    private const double Percentile = 0.99;

    private readonly BroadcastGroup _healthy = new();
    private readonly BroadcastGroup _thirdOpen = new();

    public IEnumerable<Comparison> All()
    {
        _thirdOpen.OpenCircuits(Open);
        yield return new Comparison(
            "broadcast/third-open", "p99 latency to the healthy peers in a broadcast to 100",
            Workload.Custom("33 of them are open", _thirdOpen.Broadcast),
            Workload.Custom("none is open", _healthy.Broadcast), 1.06)
        {
            // With only 100 broadcasts, the slowest one would decide the p99.
            Times = 1_000,
            IsWarmedUp = true,
        };
    }

    public async ValueTask DisposeAsync()
    {
        await _healthy.DisposeAsync();
        await _thirdOpen.DisposeAsync();
    }

    /// <summary>A node with 100 local peers, which record when a broadcast reaches them.</summary>
    private sealed class BroadcastGroup : IAsyncDisposable
    {
        private readonly MeasuredNode _node = new(peers: 0);
        private readonly List<double> _latencies = [];
        private int _missing;
        private TaskCompletionSource _allReceived = new();

        // Both sides time the same peers: those whose circuits are never opened.
        public BroadcastGroup()
        {
            for (var i = 0; i < Peers; i++)
            {
                var isTimed = i >= Open;
                _node.Circuits.AddPeer(
                    MeasuredNode.Peer(i), _node.System.ActorOf(Props.Create(() => new Listener(this, isTimed))));
            }
        }

        public void OpenCircuits(int peers)
        {
            for (var i = 0; i < peers; i++)
            {
                _node.Circuits.ForceOpen(MeasuredNode.Peer(i), overrideBudget: true);
                for (var k = 0; k < _node.Circuits.Settings.Fallback.MaxQueueSize; k++)
                    _node.Circuits.Send(MeasuredNode.Peer(i), "waits");
            }
        }

        public async Task<double> Broadcast(int times)
        {
            _latencies.Clear();
            for (var i = 0; i < times; i++)
            {
                (_missing, _allReceived) = (Peers - Open, new(TaskCreationOptions.RunContinuationsAsynchronously));
                _node.Circuits.Broadcast(new Stamped(Stopwatch.GetTimestamp()));
                await _allReceived.Task;
            }
            _latencies.Sort();
            return _latencies[(int)(_latencies.Count * Percentile)];
        }

        public ValueTask DisposeAsync() => _node.DisposeAsync();

        private void Record(Stamped stamped)
        {
            lock (_latencies)
            {
                _latencies.Add(Stopwatch.GetElapsedTime(stamped.At).TotalNanoseconds);
                if (--_missing == 0)
                    _allReceived.SetResult();
            }
        }

        private sealed record Stamped(long At);

        private sealed class Listener(BroadcastGroup group, bool isTimed) : UntypedActor
        {
            protected override void OnReceive(object message)
            {
                if (isTimed && message is Stamped stamped)
                    group.Record(stamped);
            }
        }
    }
}
