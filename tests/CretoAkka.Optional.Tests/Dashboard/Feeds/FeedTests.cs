using CretoAkka.Dashboard.Feeds;
using CretoAkka.Dashboard.Json;

namespace CretoAkka.Dashboard.Tests.Feeds;

public sealed class FeedTests
{
    [Fact]
    public async Task A_slow_listener_misses_older_frames_and_its_memory_is_bounded()
    {
        var client = new FeedClient();

        for (var number = 1; number <= 10_000; number++)
            client.Offer(new FeedFrame("{}", number, 0));
        client.Complete();

        var read = new List<long>();
        await foreach (var frame in client.ReadAsync(CancellationToken.None))
            read.Add(frame.LastEntry);
        Assert.Equal([9_997L, 9_998, 9_999, 10_000], read);
    }

    [Fact]
    public void A_timeline_keeps_the_latest_and_their_numbers()
    {
        var timeline = new Timeline(TimeProvider.System);
        for (var i = 0; i < Timeline.Capacity + 10; i++)
            timeline.Add(Entry(EntryKind.Circuit, "a"));

        var kept = timeline.Between(0, timeline.Last);

        Assert.Equal(Timeline.Capacity, kept.Length);
        Assert.Equal((11, Timeline.Capacity + 10), (kept[0].Number, kept[^1].Number));
        Assert.Equal([12L, 13], timeline.Between(11, 13).Select(entry => entry.Number));
    }

    [Fact]
    public void A_repeated_refusal_is_recorded_once_until_something_else_happens()
    {
        var timeline = new Timeline(TimeProvider.System);

        timeline.Add(Entry(EntryKind.Refused, "a"));
        timeline.Add(Entry(EntryKind.Refused, "b"));
        timeline.Add(Entry(EntryKind.Refused, "a"));
        timeline.Add(Entry(EntryKind.Circuit, "a"));
        timeline.Add(Entry(EntryKind.Refused, "a"));

        Assert.Equal("abaa", string.Concat(timeline.Between(0, 100).Select(entry => entry.Peer)));
    }

    [Fact]
    public void The_beginning_of_an_outage_is_not_pushed_out_by_its_probes()
    {
        var timeline = new Timeline(TimeProvider.System);
        var since = DateTimeOffset.UnixEpoch;

        timeline.Add(Entry(EntryKind.Circuit, "a"));
        timeline.Add(Entry(EntryKind.Circuit, "b") with { Since = since, Word = "Begins" });
        for (var probe = 1; probe <= 2 * Timeline.Capacity; probe++)
            timeline.Add(Entry(EntryKind.Circuit, "b") with { Since = since, FailedProbes = probe });

        var entries = timeline.Between(0, long.MaxValue);
        Assert.Equal(1 + Timeline.MaxEntriesPerOutage, entries.Length);
        Assert.Equal(["Word", "Begins"], entries[..2].Select(entry => entry.Word));
        Assert.Equal(2 * Timeline.Capacity, entries[^1].FailedProbes);
    }

    [Fact]
    public void The_number_of_clients_is_limited()
    {
        using var views = new CircuitViews(new CircuitDashboardOptions(), () => null, TimeProvider.System);
        var feed = views.Main.Feed;
        var clients = Enumerable.Range(0, ClientLimit.MaxPerNode).Select(_ => feed.Join()!).ToList();

        Assert.Null(feed.Join());
        feed.Leave(clients[0]);
        Assert.NotNull(feed.Join());
        feed.Dispose();
        Assert.Null(feed.Join());
    }

    [Fact]
    public void A_client_whose_first_frame_fails_holds_no_slot()
    {
        using var views = new CircuitViews(
            new CircuitDashboardOptions(), () => throw new InvalidOperationException("Starting."), TimeProvider.System);
        var feed = views.Main.Feed;

        for (var i = 0; i <= ClientLimit.MaxPerNode; i++)
            Assert.Throws<InvalidOperationException>(feed.Join);

        Assert.Throws<InvalidOperationException>(feed.Join); // At the limit, it would return null.
    }

    [Fact]
    public void A_client_that_leaves_twice_releases_one_slot()
    {
        using var views = new CircuitViews(new CircuitDashboardOptions(), () => null, TimeProvider.System);
        var feed = views.Main.Feed;
        var clients = Enumerable.Range(0, ClientLimit.MaxPerNode).Select(_ => feed.Join()!).ToList();

        feed.Leave(clients[0]);
        feed.Leave(clients[0]);

        Assert.NotNull(feed.Join());
        Assert.Null(feed.Join());
    }

    private static EntryJson Entry(string kind, string peer) =>
        new() { Kind = kind, Peer = peer, Word = "Word", Cause = "Cause" };
}
