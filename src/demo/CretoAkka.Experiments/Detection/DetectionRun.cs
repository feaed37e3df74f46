using Akka.Actor;
using CretoAkka.Core.Circuits;
using CretoAkka.Testing;

namespace CretoAkka.Experiments.Detection;

/// <summary>Runs two real nodes with default settings through a situation. The node a observes the node b.</summary>
internal sealed class DetectionRun : IDisposable
{
    private const string Target = "/user/counter";

    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan VoteInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan FaultLength = TimeSpan.FromSeconds(12);
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(45);
    private static readonly byte[] Vote = new byte[200];

    private readonly VirtualNetwork _network = new();
    private readonly Situation _situation;
    private readonly CancellationToken _cancellation;
    private readonly Random _random;
    private readonly VirtualNode _a;
    private readonly VirtualNode _b;
    private readonly Tally _tally = new();
    private readonly Trace _trace;
    private (ModelledLink ToB, ModelledLink ToA) _links;
    private bool _isSending = true;
    private bool _hangs;
    private long _sent;

    private DetectionRun(Situation situation, int seed, CancellationToken cancellation)
    {
        (_situation, _random, _cancellation) = (situation, new(seed), cancellation);
        _trace = new(WarmUp, WarmUp + situation.Duration, TimeSpan.FromSeconds(situation.IsBusy ? 0.1 : 1));
        (_a, _b) = (_network.Start("a"), _network.Start("b"));
        _a.System.ActorOf(Counter.Props(new()), "counter");
        _b.System.ActorOf(Counter.Props(_tally), "counter");
        Connect();
    }

    public static Trace Of(Situation situation, int seed, CancellationToken cancellation)
    {
        using var run = new DetectionRun(situation, seed, cancellation);
        run.Pass(WarmUp + situation.Duration);
        run._isSending = false;
        run.Pass(FaultLength);
        run._trace.Lost = run._sent - run._tally.Count;
        run._isSending = true;
        for (var i = 0; i < situation.Faults; i++)
            run.Fail();
        return run._trace;
    }

    public void Dispose() => _network.Dispose();

    private void Fail()
    {
        Pass(Step * _random.Next(100, 200));
        var start = _network.Now;
        var disk = new TaskCompletionSource();
        _hangs = _situation.Fault == Fault.Hang;
        _links.ToA.IsDead = _links.ToB.IsDead = _situation.Fault is Fault.Disconnect or Fault.SilentConnection;
        if (_situation.Fault == Fault.Disconnect)
            Disconnect();
        if (_situation.Fault == Fault.StuckActor)
        {
            // The second message ensures a backlog even if the nodes are idle.
            _b.System.ActorSelection(Target).Tell(disk.Task);
            _b.System.ActorSelection(Target).Tell(Task.CompletedTask);
        }
        // A new connection would work at once, so a silent connection counts as a fault of zero duration.
        Pass(_situation.Fault == Fault.SilentConnection ? TimeSpan.Zero : FaultLength);
        _trace.Faults.Add((start, _network.Now));
        _hangs = false;
        disk.SetResult();
        if (_situation.Fault == Fault.Disconnect)
            Connect();
        Pass(Rest);
    }

    private void Connect()
    {
        _links = (new(_network, _situation, new(_random.Next())), new(_network, _situation, new(_random.Next())));
        _a.Circuits.Connect("b", Target, _links.ToB);
        _b.Circuits.Connect("a", Target, _links.ToA);
    }

    private void Disconnect()
    {
        _a.Circuits.Disconnect("b", _links.ToB);
        _b.Circuits.Disconnect("a", _links.ToA);
    }

    private void Pass(TimeSpan span)
    {
        for (var end = _network.Now + span; _network.Now < end; _network.Pass(Step))
        {
            _cancellation.ThrowIfCancellationRequested();
            if (_links.ToB.IsCloseRequested)
            {
                Disconnect();
                Connect();
            }
            _b.IsPaused = _hangs
                || (_situation.Pause is var (length, every) && _network.Now >= WarmUp && Phase(every) < length);
            Send();
            Deliver();
            _trace.Observe(IsCutOff(_a, "b"), !_b.IsPaused && IsCutOff(_b, "a"), _network.Now);
        }
    }

    private static bool IsCutOff(VirtualNode node, PeerId peer) => node.Circuits.GetState(peer) != CircuitState.Closed;

    private TimeSpan Phase(TimeSpan period) => TimeSpan.FromTicks(_network.Now.Ticks % period.Ticks);

    private void Send()
    {
        if (Phase(_trace.HeartbeatInterval) == TimeSpan.Zero)
            _links.ToB.Send(default);
        if (!_isSending)
            return;
        if (_situation.IsBusy && Phase(VoteInterval) == TimeSpan.Zero)
        {
            SendToB(1, Vote);
            if (!_b.IsPaused)
                _b.Circuits.Send("a", Vote);
        }
        if (_situation.Burst is var (count, bytes, every) && Phase(every) == TimeSpan.Zero)
            SendToB(count, new byte[bytes]);
    }

    private void SendToB(int count, byte[] message)
    {
        for (var i = 0; i < count; i++)
            _a.Circuits.Send("b", message);
        _sent += count;
    }

    private void Deliver()
    {
        while (!_b.IsPaused && _links.ToB.Receive(Step) is { } frame)
        {
            if (frame.IsEmpty)
                _links.ToA.Send(frame); // As in Akka.Cluster, a heartbeat is the answer to a request.
            else
                _b.Circuits.Receive("a", frame.Span);
        }
        while (_links.ToA.Receive(Step) is { } frame)
        {
            if (frame.IsEmpty)
                _trace.Heartbeats.Add(_network.Now);
            else
                _a.Circuits.Receive("b", frame.Span);
        }
    }

    private sealed class Tally
    {
        public long Count { get; set; }
    }

    // Counts messages. When it receives a task, it is stuck until the task completes.
    private sealed class Counter : ReceiveActor
    {
        public Counter(Tally tally)
        {
            Receive<byte[]>(_ => tally.Count++);
            ReceiveAsync<Task>(task => task);
        }

        public static Props Props(Tally tally) => Akka.Actor.Props.Create(() => new Counter(tally));
    }
}
