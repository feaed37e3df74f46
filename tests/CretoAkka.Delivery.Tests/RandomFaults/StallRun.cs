using CretoAkka.Core.Circuits;

namespace CretoAkka.Delivery.Tests.RandomFaults;

/// <summary>
/// A node stalls again and again while it uses two nodes and two services. One node and one service hang for a while.
/// </summary>
internal sealed class StallRun(VirtualNetwork network, Random random)
{
    private static readonly string[] Healthy = ["healthy-node", "healthy-service"];
    private static readonly string[] Hung = ["hung-node", "hung-service"];

    private readonly VirtualNode _node = network.Start("observer");
    private readonly TimeSpan _latency = TimeSpan.FromMilliseconds(random.Next(2) == 0 ? 2 : random.Next(10, 300));
    private readonly int _maxStall = random.Next(500, 2000);
    private readonly int _maxWork = random.Next(50, 500);
    private readonly bool _hasTraffic = random.Next(2) == 0;
    private int _sent;

    private VirtualNode HungNode => network.Nodes["hung-node"];

    public static List<string> ProblemsOf(long seed)
    {
        var random = new Random((int)(seed % int.MaxValue));
        using var network = new VirtualNetwork { Seed = random.Next() };
        return [.. new StallRun(network, random).Run().Select(problem => $"Seed {seed}: {problem}")];
    }

    private IEnumerable<string> Run()
    {
        VirtualNode[] peers = [network.Start("healthy-node"), network.Start("hung-node")];
        foreach (var peer in peers)
            network.Wire(_node.Name, peer.Name).Latency = network.Wire(peer.Name, _node.Name).Latency = _latency / 2;
        network.Introduce();
        WorkFor(seconds: 10, stalls: false);
        WorkFor(seconds: 10, stalls: true);

        HungNode.IsPaused = true;
        WorkFor(seconds: 40, stalls: true);
        foreach (var peer in Hung.Where(IsClosed))
            yield return $"{peer} is not cut off";

        HungNode.IsPaused = false;
        WorkFor(seconds: 60, stalls: true);
        foreach (var peer in Hung.Where(peer => !IsClosed(peer)))
            yield return $"{peer} is still cut off";
        network.Pass(Seconds(1));
        foreach (var peer in Healthy.Where(peer => _node.Circuits.GetStats(peer).Trips > 0))
            yield return $"{peer} was cut off";
        var sent = Enumerable.Range(0, _sent);
        foreach (var peer in peers.Where(peer => !peer.Received.Messages.Cast<int>().SequenceEqual(sent)))
            yield return $"{peer.Name} has not got each message once";
    }

    private bool IsClosed(string peer) => _node.Circuits.GetState(peer) == CircuitState.Closed;

    private void WorkFor(int seconds, bool stalls)
    {
        for (var end = network.Now + Seconds(seconds); network.Now < end;)
        {
            if (_hasTraffic)
                _node.Circuits.Broadcast(_sent++);
            Call("healthy-service", hangs: false);
            Call("hung-service", HungNode.IsPaused);
            network.Pass(TimeSpan.FromMilliseconds(random.Next(20, _maxWork)));
            if (!stalls)
                continue;
            _node.IsPaused = true;
            network.Pass(TimeSpan.FromMilliseconds(random.Next(400, _maxStall)));
            _node.IsPaused = false;
        }
    }

    private void Call(string service, bool hangs) => _ = _node.Circuits.TryExecuteAsync(service, _ =>
    {
        var answer = new TaskCompletionSource<int>();
        if (!hangs)
            _node.Time.CreateTimer(_ => answer.SetResult(1), null, _latency, Timeout.InfiniteTimeSpan);
        return answer.Task;
    }).AsTask();
}
