using CretoAkka.Calls;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.KnownPeers;

[Trait("Rule", "timeouts")]
public sealed class IdlePeerTests : CallingNode
{
    [Theory]
    [InlineData(null)]
    [InlineData("read")]
    public void The_first_call_after_an_idle_time_has_time_to_reconnect(string? kind)
    {
        var options = kind is null ? null : new CallOptions { Kind = kind };
        Start(Shortens, "a");
        Answer(20, options: options);
        Pass(31);

        Assert.Null(Call(0.4, options));
    }

    [Fact]
    public void The_base_timeout_applies_after_30_idle_seconds_and_until_an_answer()
    {
        Start(Shortens, "a");
        Answer(20);
        Pass(29);
        Assert.Equal(Seconds(0.1), NextTimeout);
        Pass(2);
        Assert.Equal(Seconds(10), NextTimeout);
        Answer(1);
        AssertHangEndsAfter(0.1, "min-timeout");
    }

    [Fact]
    public void A_hung_peer_gets_the_base_timeout_once_even_if_its_last_call_before_the_idle_time_timed_out()
    {
        Start(Shortens, "a");
        Answer(20);
        AssertHangEndsAfter(0.1, "min-timeout");
        Pass(31);

        AssertHangEndsAfter(10, "base-timeout");
        Pass(31);
        Assert.InRange(Assert.IsType<CircuitTimeoutException>(Call(Never)).Timeout, Seconds(0.1), Seconds(1));
    }

    [Fact]
    public void A_caller_that_gives_up_on_a_hung_peer_ends_the_base_timeout_too()
    {
        Start(Shortens, "a");
        Answer(20);
        Pass(31);
        using var caller = new CancellationTokenSource(Seconds(2), A.Time);

        _ = A.Circuits.TryExecuteAsync("b", _ => new TaskCompletionSource<int>().Task, caller.Token).AsTask();
        Pass(3);

        AssertHangEndsAfter(0.1, "min-timeout");
    }

    [Fact]
    public void A_peer_that_answers_pings_is_not_idle()
    {
        Start(Shortens);
        Answer(20);
        Pass(31);

        AssertHangEndsAfter(0.1, "min-timeout");
    }

    private TimeSpan NextTimeout => A.Circuits.FindPeer("b")!.NextCallTimeout;
}
