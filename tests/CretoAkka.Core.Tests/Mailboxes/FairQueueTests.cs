using System.Runtime.CompilerServices;
using CretoAkka.Core.Mailboxes;

namespace CretoAkka.Core.Tests.Mailboxes;

/// <summary>A message is the name of its sender, and takes the actor 50 ms unless a test says otherwise.</summary>
[Trait("Rule", "mailboxes")]
public sealed class FairQueueTests
{
    private readonly FairQueue<char> _queue = new();
    private TimeSpan _now;

    [Fact]
    public void Others_pass_a_peer_once_it_has_waited_for_itself_for_more_than_200_ms_and_then_take_turns_with_it()
    {
        Add("aaaaaaaabcb");

        Assert.Equal("aaaaaabacab", Take());
    }

    [Theory]
    [InlineData(60_000)]
    [InlineData(-60_000)]
    public void A_few_stalls_or_jumps_of_the_clock_make_no_backlog(int cost)
    {
        Add("aaaaab");

        Assert.Equal("aaaaab", Take(cost: cost));
    }

    [Fact]
    public void Clients_share_one_queue()
    {
        Add("12345678a9");

        Assert.Equal("123456a789", Take());
    }

    [Fact]
    public void A_client_that_becomes_a_member_leaves_the_backlog_of_the_clients_and_keeps_its_own_order()
    {
        Add("1111111111");
        _queue.Enqueue('x', "m", isClient: true);
        Assert.Equal("111111", Take(6));

        _queue.Enqueue('y', "m", isClient: false);

        Assert.Equal(2, _queue.CountOf("m").Waiting);
        Assert.Equal("x1y111", Take());
    }

    [Theory]
    [InlineData(7, "111111111x")]
    [InlineData(8, "111111x111")]
    public void A_client_that_is_added_under_another_name_keeps_its_order(long process, string order)
    {
        for (var i = 0; i < 9; i++)
            _queue.Enqueue('1', "client", isClient: true, process: 7);
        var first = Take(6);

        _queue.Enqueue('x', "worker", isClient: false, process);

        Assert.Equal(order, first + Take());
    }

    [Fact]
    public void The_messages_that_have_left_are_counted_for_each_peer()
    {
        Add("aaabab");

        Take(4);

        Assert.Equal(((3, 1), (1, 1)), (_queue.CountOf("a"), _queue.CountOf("b")));
    }

    [Fact]
    public void The_only_client_can_become_a_member()
    {
        Add("1a");

        _queue.Enqueue('x', "1", isClient: false);

        Assert.Equal("1ax", Take());
    }

    [Fact]
    public void The_names_of_idle_senders_are_not_kept_for_ever()
    {
        var first = AddAndTake(0);
        for (var i = 1; i < 200; i++)
            AddAndTake(i);

        GC.Collect();

        Assert.False(first.IsAlive);
    }

    [Fact]
    public void A_member_that_becomes_a_client_keeps_its_order()
    {
        Add("aaaaaaaa");

        _queue.Enqueue('x', "a", isClient: true);

        Assert.Equal("aaaaaaaax", Take());
    }

    [Fact]
    public void Forgetting_idle_senders_spares_those_whose_messages_wait()
    {
        Add("aaaaaaaa");
        for (var i = 0; i < 1000; i++)
            _queue.Enqueue('1', $"client-{i}", isClient: true);

        Assert.Equal((8, 1), (_queue.CountOf("a").Waiting, _queue.CountOf("client-0").Waiting));
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private WeakReference AddAndTake(int client)
    {
        var name = $"client-{client}";
        _queue.Enqueue('1', name, isClient: true);
        Take();
        return new(name);
    }

    // A digit is a client.
    private void Add(string senders)
    {
        foreach (var sender in senders)
            _queue.Enqueue(sender, $"{sender}", char.IsDigit(sender));
    }

    private string Take(int count = int.MaxValue, int cost = 50)
    {
        var taken = "";
        for (; taken.Length < count && _queue.TryDequeue(_now, out var next); _now += TimeSpan.FromMilliseconds(cost))
            taken += next;
        return taken;
    }
}
