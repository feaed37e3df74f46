using CretoAkka.Core.Queues;
using CsCheck;

namespace CretoAkka.Core.Tests.Queues;

/// <summary>Compares the queue with its reference model after every operation of a random history.</summary>
[Trait("Rule", "queues")]
public class OutboundQueueModel
{
    private const int Steps = 250;

    private static readonly QueuePolicy Policy = new(5, 50, TimeSpan.FromSeconds(15), 2) { MaxLanes = 2 };

    private static readonly string?[] Keys = [null, null, "a", "b", "c"];
    private static readonly string?[] Lanes = [null, "slot", "view", "third"];

    // An operation, and three numbers that choose its message and arguments.
    private static readonly Gen<(int Kind, int A, int B, int C)[]> Histories =
        Gen.Select(Gen.Int[0, 99], Gen.Int[0, 63], Gen.Int[0, 63], Gen.Int[0, 63]).Array[Steps];

    private readonly OutboundQueue<int> _queue;
    private readonly ReferenceQueue _model = new(Policy);
    private readonly Dictionary<int, Pending<int>> _real = [];
    private readonly List<(int, PendingOutcome)> _told = [];
    private readonly HashSet<int> _ended = [];
    private TimeSpan _now;
    private int _step;

    public OutboundQueueModel() => _queue = new(Policy, (message, outcome) => _told.Add((message.Item, outcome)));

    [Fact]
    [Trait("Rule", "rate-limit")]
    public void The_queue_agrees_with_its_reference_model_after_each_operation() => Histories.Seeded().Sample(history =>
    {
        var model = new OutboundQueueModel();
        foreach (var (kind, a, b, c) in history)
            model.Step(kind, a, b, c);
        model.Drain();
    }, iter: RandomRuns.Of(1_000_000 / Steps));

    private void Step(int kind, int a, int b, int c)
    {
        _step++;
        _now += TimeSpan.FromSeconds(c % 3 / 2);
        switch (kind)
        {
            case < 45: Enqueue(a, b, c); break;
            case < 62: Dequeue(); break;
            case < 67: DequeueRateLimited(); break;
            case < 75: Requeue(a); break;
            case < 86: End(a, b); break;
            case < 91: Advance(a, b); break;
            case < 95: Expire(); break;
            case < 97: DropOldest(); break;
            case < 99: Requeue(bits: -1); break;
            default: EndAll(a); break;
        }
        AssertSame();
    }

    // Versions, instances and watermarks drift upwards, so that old and new values arrive in either order.
    private void Enqueue(int a, int b, int c)
    {
        var label = new MessageLabel
        {
            Class = (MessageClass)(a % 5 / 2 - 1),
            Key = Keys[b % Keys.Length],
            Version = _step / 12 + a / 8 % 4,
            Lane = Lanes[b / 5 % 4],
            Instance = _step / 10 + c % 9 - 3,
            ExpiresAt = a % 7 == 0 ? _now + TimeSpan.FromSeconds(c % 10) : null,
        };
        if ((a + b + c) % 4 == 0)
            label = new() { Class = label.Class }; // The queue stores messages with only a class separately.
        var bytes = (a * 7 + b) % 31 * (c % 11 == 0 ? 3 : 1);
        var position = _model.Enqueue(bytes, label, _now);
        var result = _queue.Enqueue(_real.Count + 1, bytes, label, _now);
        FastAssert.Equal((position is null, position ?? 0), (result.Message is null, result.Position));
        if (result.Message is { } message)
        {
            _real.Add(message.Item, message);
            FastAssert.Equal(label, message.Label);
        }
    }

    private void Dequeue()
    {
        // Limit the messages in flight, as a small window would.
        if (_model.InFlight.Count() >= 10)
            return;
        _queue.TryDequeue(out var message);
        FastAssert.Equal(_model.Dequeue()?.Number, message?.Item);
    }

    private void DequeueRateLimited() => Assert.Equal(
        _model.DequeueRateLimited()?.Number, _queue.DequeueRateLimited(1).SingleOrDefault()?.Item);

    // Requeues the in-flight messages that the bit mask selects. Also passes a message that is not in flight, which the
    // queue must ignore.
    private void Requeue(int bits)
    {
        var chosen = _model.InFlight.Where((_, i) => (bits >> i % 6 & 1) != 0).ToList();
        var other = _model.Pending.FirstOrDefault(m => m.SentAs is null)?.Number ?? _ended.FirstOrDefault();
        var real = chosen.Select(m => m.Number).Append(other).Where(_real.ContainsKey).Select(n => _real[n]);
        _queue.Requeue(real.ToList(), _now);
        _model.Requeue(chosen, _now);
    }

    private void End(int a, int b)
    {
        if (_real.Count == 0)
            return;
        var number = _model.Pending.Count > 0 ? _model.Pending[a % _model.Pending.Count].Number : 1;
        var outcome = b % 3 > 0 ? PendingOutcome.Delivered : (PendingOutcome)(b % 8);
        Assert.NotEqual(_ended.Contains(number), _queue.End(_real[number], outcome));
        Assert.False(_queue.End(_real[number], outcome));
        if (_ended.Contains(number))
            return;
        _model.End(_model.Pending.Single(m => m.Number == number), outcome);
    }

    private void Advance(int a, int b)
    {
        var (lane, instance) = (Lanes[1 + a % 3]!, _step / 10 + b % 6 - 4);
        _model.Advance(lane, instance);
        _queue.AdvanceWatermark(lane, instance);
    }

    private void Expire()
    {
        _model.Expire(_now);
        _queue.Expire(_now);
    }

    private void DropOldest()
    {
        _model.DropOldest(_now);
        FastAssert.Equal(_queue.DropOldest(_now), _told.Count == 1);
    }

    private void EndAll(int a)
    {
        _model.EndAll((PendingOutcome)(a % 8));
        _queue.EndAll((PendingOutcome)(a % 8));
    }

    // Messages are dequeued in the reference model's order, and every accepted message gets an outcome.
    private void Drain()
    {
        while (_model.Dequeue() is { } next)
        {
            Assert.True(_queue.TryDequeue(out var message));
            FastAssert.Equal(next.Number, message.Item);
            Assert.True(_queue.End(message, PendingOutcome.Delivered));
            _model.End(next, PendingOutcome.Delivered);
            AssertSame();
        }
        EndAll((int)PendingOutcome.ShutDown);
        AssertSame();
        FastAssert.Equal(_real.Count, _ended.Count);
    }

    private void AssertSame()
    {
        _model.Settle();
        if (!_model.Ended.SequenceEqual(_told))
            FastAssert.Equal(_model.Ended, _told);
        foreach (var (number, _) in _told)
            Assert.True(_ended.Add(number), "a message ended twice");
        _told.Clear();
        _model.Ended.Clear();
        AssertSame(MessageClass.Critical);
        AssertSame(MessageClass.Normal);
        AssertSame(MessageClass.Bulk);
        FastAssert.Equal(_model.Head?.Number, _queue.Head?.Item);
        FastAssert.Equal(_model.NextExpiry, _queue.NextExpiry);
        FastAssert.Equal(_model.RefusedLanes, _queue.RefusedLanes);
    }

    // Also checks two invariants without the reference model: the limits hold, and every message is accounted for.
    private void AssertSame(MessageClass of)
    {
        var stats = _queue.Stats(of);
        if (_model.Stats(of) != stats)
            FastAssert.Equal(_model.Stats(of), stats);
        Assert.True(stats.Ledger.Balances);
        Assert.True(stats.Waiting <= 6 && stats.WaitingBytes <= 60);
    }
}
