using CretoAkka.Core.Queues;
using CretoAkka.Payloads;
using CretoAkka.References;

namespace CretoAkka.Tests.References;

[Trait("Rule", "replies")]
public sealed class WatchNoticesTests
{
    private readonly WatchNotices _notices = new();
    private readonly OutboundQueue<Outgoing> _queue = new(QueuePolicy.Default);

    [Fact]
    public void At_most_256_notices_are_in_the_queue_and_the_others_follow_as_those_arrive()
    {
        for (var token = 1UL; token <= 300; token++)
            _notices.Request(token, process: 1);

        var first = TakeAll(process: 1);
        Assert.Equal((256, false), (first.Count, _notices.IsEmpty));
        first.ForEach(taken => _notices.OnEnded(taken.Notice, taken.Route, PendingOutcome.Delivered));

        Assert.Equal(Enumerable.Range(257, 44), TakeAll(process: 1).Select(taken => (int)taken.Route.To));
        Assert.True(_notices.IsEmpty);
    }

    [Fact]
    public void A_process_can_cause_100_000_reports_and_its_successor_gets_none_of_them()
    {
        var reports = 0UL;
        while (!_notices.IsFull && reports < 200_000)
            _notices.Report(new(++reports, Process: 1), after: 0);
        Assert.Equal(100_000UL, reports);

        _notices.KeepOnly(process: 2);
        _notices.KeepOnly(process: 2);

        Assert.True(_notices.IsEmpty);
    }

    private List<(WatchNotice Notice, Route Route)> TakeAll(long process)
    {
        List<(WatchNotice, Route)> taken = [];
        while (_notices.Take(process, _queue) is { } next)
            taken.Add(next);
        return taken;
    }
}
