using CretoAkka.Core.Sessions;
using CsCheck;

namespace CretoAkka.Core.Tests.Legacy;

/// <summary>
/// The reference model keeps all received sequence numbers in a set, and scans them to check an acknowledgement.
/// </summary>
[Trait("Decision", "D18")]
public class SessionReceiverModel
{
    private static readonly TimeSpan Now = TimeSpan.FromSeconds(1);

    // Sequence numbers are relative to the lowest, so that a history wraps around the ring buffers several times.
    private static readonly Gen<(int Window, (int Kind, int Offset)[] Steps)> Histories = Gen.Select(
        Gen.OneOf(Gen.Const(1), Gen.Const(5), Gen.Const(33), Gen.Const(70)),
        Gen.Select(Gen.Int[0, 9], Gen.OneOf(Gen.Int[-3, 12], Gen.Int[-3, 150])).Array[0, 150]);

    private readonly HashSet<long> _received = [];
    private readonly HashSet<long> _undeliverable = [];
    private readonly HashSet<long> _unreadable = [];
    private long _lowest = 1;
    private long _highest;

    [Fact]
    public void The_receiver_agrees_with_its_reference_model() => Histories.Seeded().Sample((window, steps) =>
    {
        var policy = SessionPolicy.Default with { WindowMessages = window, MaxMissingRanges = 3 };
        var (model, receiver) = (new SessionReceiverModel(), new SessionReceiver(policy, 1, 1));
        foreach (var (kind, offset) in steps)
        {
            var number = model._lowest + offset;
            if (kind < 6)
                FastAssert.Equal(model.Accept(number, 2 * window), receiver.Accept(number, 0, Now));
            else if (kind < 8)
                model.Refuse(number, isUnreadable: kind == 7, receiver);
            else
                model.Advance(number - (kind == 8 ? 0 : offset - 1), receiver);
            model.AssertSame(receiver.TakeAck(), most: 3);
        }
    }, iter: RandomRuns.Of(5_000));

    private Reception Accept(long number, int span)
    {
        if (number < 1 || number >= _lowest + span)
            return Reception.OutOfWindow;
        if (number < _lowest || !_received.Add(number))
            return Reception.Duplicate;
        _highest = Math.Max(_highest, number);
        return Reception.New;
    }

    private void Refuse(long number, bool isUnreadable, SessionReceiver receiver)
    {
        if (isUnreadable)
            receiver.Unreadable(number);
        else
            receiver.Undeliverable(number);
        if (!_received.Contains(number))
            return;
        _undeliverable.Add(number);
        if (isUnreadable)
            _unreadable.Add(number);
    }

    private void Advance(long lowest, SessionReceiver receiver)
    {
        receiver.Advance(lowest);
        _lowest = Math.Max(_lowest, lowest);
        _highest = Math.Max(_highest, _lowest - 1);
    }

    private void AssertSame(Acknowledgement ack, int most)
    {
        Assert.InRange(ack.Missing.Length, 0, most);
        Assert.InRange(ack.Undeliverable.Length, 0, most);

        // The acknowledgement is exact up to its highest sequence number.
        var told = Numbers(_lowest, ack.Highest);
        FastAssert.Equal(told.Where(n => !_received.Contains(n)), Numbers(ack.Missing));
        FastAssert.Equal(told.Where(_undeliverable.Contains), Numbers(ack.Undeliverable));

        // Unreadable numbers are reported as far as their own list has room.
        var unreadable = told.Where(_unreadable.Contains).ToList();
        Assert.InRange(ack.Unreadable.Length, 0, most);
        var named = ack.Unreadable.Length < most ? unreadable.Count : (int)ack.Unreadable.Sum(range => range.Count);
        FastAssert.Equal(unreadable.Take(named), Numbers(ack.Unreadable));

        // The acknowledgement is truncated only if a list of ranges is full.
        var full = ack.Missing.Length == most || ack.Undeliverable.Length == most;
        Assert.True(ack.Highest == _highest || (full && ack.Highest < _highest));
        if (ack.Highest < _highest)
            Assert.True(IsNewRun(ack.Highest + 1));
    }

    // Whether reporting this sequence number would need another range.
    private bool IsNewRun(long number) =>
        (!_received.Contains(number) && _received.Contains(number - 1))
        || (_undeliverable.Contains(number) && !_undeliverable.Contains(number - 1))
        || number == _lowest;

    private static IEnumerable<long> Numbers(long first, long last)
    {
        for (var number = first; number <= last; number++)
            yield return number;
    }

    private static IEnumerable<long> Numbers(IEnumerable<NumberRange> ranges) =>
        ranges.SelectMany(range => Numbers(range.First, range.Last));
}
