using CretoAkka.Delivery.Tests.Support;
using CretoAkka.Quorums;

namespace CretoAkka.Delivery.Tests.Backlogs;

[Trait("Rule", "queues")]
public sealed class SendAsyncTests : TwoNodes
{
    private const string Limits = "creto.circuit-breaker.fallback { max-queue-size = 10, max-queue-time = 20s }";
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    public SendAsyncTests() => UseThreadPool();

    [Fact]
    public async Task A_call_ends_if_the_transport_throws()
    {
        Start();
        A.Circuits.AddPeer("c", new RecordingRef(A.System, _ => throw new IOException("broken")));

        var refusal = await Assert.ThrowsAsync<MessageRefusedException>(
            () => A.Circuits.SendAsync("c", "hello").AsTask().WaitAsync(Seconds(20)));

        Assert.Contains("IOException, so it may not arrive: broken", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_call_ends_if_its_peer_is_removed_while_the_call_begins()
    {
        Start();
        A.Circuits.DeclareTraits<string>(_ =>
        {
            A.Circuits.RemovePeer("b");
            Network.Settle();
            return MessageTraits.Default;
        });

        var refusal = await Assert.ThrowsAsync<MessageRefusedException>(
            () => A.Circuits.SendAsync("b", "late").AsTask().WaitAsync(Seconds(20)));

        Assert.Equal("Peer 'b' was removed.", refusal.Message);
    }

    [Fact]
    public async Task SendAsync_waits_at_the_limit_of_a_closed_circuit_until_the_peer_acknowledges()
    {
        Start(Limits + "\ncreto.session.window.messages = 4");
        Network.Freeze("b");
        for (var i = 0; i < 14; i++)
            await SendAsync(i).WaitAsync(Patience);
        var waiting = Enumerable.Range(14, 50).Select(i => SendAsync(i)).ToList();
        Assert.Equal((4, 10), (Stats.Outstanding, Stats.Queued));
        Assert.DoesNotContain(waiting, task => task.IsCompleted);

        Network.Freeze("b", false);
        Pass(2, () => Assert.InRange(Stats.Queued, 0, 10));
        await Task.WhenAll(waiting).WaitAsync(Patience);
        Assert.Equal(Enumerable.Range(0, 64), Numbers);
    }

    [Fact]
    public void SendAsync_counts_the_messages_that_are_still_in_the_mailbox()
    {
        StartCutOff();
        for (var i = 0; i < 10; i++)
            A.Circuits.Send("b", i);

        Assert.False(SendAsync(10).IsCompleted);
        Assert.Equal(10, Stats.Ledger.Accepted);
    }

    [Fact]
    public async Task SendAsync_waits_at_the_byte_limit()
    {
        StartCutOff("creto.circuit-breaker.fallback.max-queue-bytes = 25kB");
        await SendAsync(new byte[10_000]).WaitAsync(Patience);
        await SendAsync(new byte[10_000]).WaitAsync(Patience);

        Assert.False(SendAsync(new byte[10_000]).IsCompleted);
        Assert.Equal(2, Stats.Ledger.Accepted);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("key")]
    public async Task A_full_queue_never_drops_a_message_accepted_by_SendAsync(string? key)
    {
        StartCutOff();
        for (var i = 0; i < 10; i++)
            await SendAsync(i).WaitAsync(Patience);
        for (var i = 0; i < 50; i++)
            A.Circuits.Send("b", "other", new() { SupersedeKey = key is null ? null : key + i });
        Network.Settle();
        Assert.Equal((20, 40), (Stats.Queued, Stats.Ledger.Overflowed));
        A.Circuits.ReleaseQuarantine("b");
        Drain();

        Assert.Equal(
            Enumerable.Range(0, 10).Cast<object>().Concat(Enumerable.Repeat("other", 10)), B.Received.Messages);
    }

    [Fact]
    public async Task A_full_class_does_not_hold_back_another()
    {
        StartCutOff();
        Send(0, 10);
        var normal = SendAsync(10);

        await SendAsync("view change", Critical).WaitAsync(Patience);
        Assert.False(normal.IsCompleted);
    }

    [Fact]
    public async Task A_cancelled_message_is_not_sent_and_the_next_one_is()
    {
        StartCutOff();
        Send(0, 10);
        using var cancellation = new CancellationTokenSource();
        var (cancelled, next) = (SendAsync(-1, token: cancellation.Token), SendAsync(10));
        await cancellation.CancelAsync();
        A.Circuits.ReleaseQuarantine("b");
        Pass(2);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled.WaitAsync(Patience));
        await next.WaitAsync(Patience);
        Assert.Equal(Enumerable.Range(0, 11), Numbers);
    }

    [Fact]
    public async Task SendAsync_throws_after_the_maximum_queue_time()
    {
        StartCutOff();
        Send(0, 10);
        var first = Enumerable.Range(0, 10).Select(i => SendAsync(i)).ToList();
        var late = SendAsync(10);
        Pass(19.9);
        Assert.False(late.IsCompleted);
        Pass(0.2);

        var error = await Assert.ThrowsAsync<TimeoutException>(() => late.WaitAsync(Patience));
        Assert.Contains("max-queue-time", error.Message, StringComparison.Ordinal);
        await Task.WhenAll(first).ContinueWith(static _ => { }, TaskScheduler.Default);
    }

    [Fact]
    public async Task SendAsync_throws_with_the_reason_for_a_refusal()
    {
        Start();
        await SendAsync(0).WaitAsync(Patience); // Later messages may use its credit.
        A.Circuits.DeclareTraits<long>(static _ => throw new InvalidOperationException("no traits"));

        Assert.Contains("too large", await RefusalOf(SendAsync(new byte[17 << 20])), StringComparison.Ordinal);
        Assert.Contains("no traits", await RefusalOf(SendAsync(1L)), StringComparison.Ordinal);
        Assert.Contains(
            "expired", await RefusalOf(SendAsync(1, new() { Expiry = default(TimeSpan) })), StringComparison.Ordinal);
        Assert.Contains("no address", await RefusalOf(A.Circuits.SendAsync("x", 1).AsTask()), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("removed")]
    [InlineData("stopped")]
    public async Task SendAsync_throws_when_the_peer_is_removed_or_the_node_stops(string what)
    {
        StartCutOff();
        Send(0, 10);
        var waiting = SendAsync(10);
        if (what == "removed")
            A.Circuits.RemovePeer("b");
        else
            A.Dispose();

        Assert.Contains(what, await RefusalOf(waiting), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Many_producers_lose_nothing_keep_their_order_and_stay_within_the_limit()
    {
        Start("creto.circuit-breaker.fallback.max-queue-size = 100");
        var producers = Task.WhenAll(Enumerable.Range(0, 4).Select(producer => Task.Run(async () =>
        {
            for (var i = 0; i < 5000; i++)
                await A.Circuits.SendAsync("b", (4 * i) + producer);
        })));
        Network.PassUntil(
            () => producers.IsCompleted, TimeSpan.FromDays(1), () => Assert.InRange(Stats.Queued, 0, 100));
        await producers;
        Drain();

        Assert.All(
            Numbers.ToLookup(n => n % 4), own => Assert.Equal(Enumerable.Range(0, 5000), own.Select(n => n / 4)));
        Assert.Equal(20_000, Stats.Ledger.Delivered);
    }

    [Fact]
    public void A_call_whose_token_is_already_cancelled_sends_nothing()
    {
        Start();

        var send = A.Circuits.SendAsync("b", 1, cancellationToken: new(canceled: true)).AsTask();
        Pass(0.1);

        Assert.True(send.IsCanceled);
        Assert.Empty(Numbers);
    }

    private static async Task<string> RefusalOf(Task sending) =>
        (await Assert.ThrowsAsync<MessageRefusedException>(() => sending.WaitAsync(Patience))).Message;

    private void StartCutOff(string hocon = Limits)
    {
        Start(hocon);
        A.Circuits.ReportEvidence("b", EvidenceKind.Equivocation);
        Network.Settle();
    }

    private Task SendAsync(object message, MessageTraits? traits = null, CancellationToken token = default)
    {
        var sending = A.Circuits.SendAsync("b", message, traits, token).AsTask();
        Network.Settle();
        return sending;
    }
}
