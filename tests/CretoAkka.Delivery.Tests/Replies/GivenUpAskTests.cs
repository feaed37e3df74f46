using Akka.Actor;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Replies;

/// <summary>The node b does not run, and an Ask without a timeout waits for it.</summary>
[Trait("Rule", "queues")]
public sealed class GivenUpAskTests : TwoNodes
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    [Theory]
    [InlineData("expiry", false, "Expiry")]
    [InlineData("age", false, "max-queue-time")]
    [InlineData("age", true, "No healthy peer")]
    [InlineData("removal", false, "was removed")]
    [InlineData("watermark", false, "obsolete")]
    [InlineData("watermark", true, "obsolete")]
    [InlineData("stop", false, "This node stopped")]
    public async Task The_Ask_fails_with_the_reason_when_its_request_is_given_up(string end, bool isHeld, string reason)
    {
        var ask = Ask(new() { Expiry = end == "expiry" ? Seconds(2) : null, Lane = "reads", Substitutable = isHeld });
        Assert.False(ask.IsCompleted);

        if (end == "removal")
            A.Circuits.RemovePeer("b");
        else if (end == "watermark")
            A.Circuits.AdvanceWatermark("reads", 1);
        else if (end == "stop")
            A.Dispose();
        Pass(45);

        var failure = await Assert.ThrowsAsync<AskTimeoutException>(() => ask.WaitAsync(Patience));
        Assert.Contains(reason, failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_untyped_Ask_and_a_forwarded_one_keep_waiting_for_another_answer()
    {
        Start();
        A.Circuits.DeclareTraits<string>(_ => new() { Expiry = Seconds(1) });
        var forwarder = A.System.ActorOf(Act.On((message, _) => A.Circuits.GetActor("b").Forward(message)));
        B.Kill();

        Task[] asks = [A.Circuits.GetActor("b").Ask("read"), forwarder.Ask<string>("read")];
        Pass(10);

        Assert.Equal(2, Stats.Ledger.Expired);
        Assert.DoesNotContain(asks, ask => ask.IsCompleted);
    }

    private Task<string> Ask(MessageTraits traits)
    {
        Network.Start("a", hocon: "creto.circuit-breaker.fallback.max-queue-time = 40s");
        A.Circuits.AddPeer("b", VirtualNode.AddressOf("b"));
        A.Circuits.DeclareTraits<string>(_ => traits);
        if (traits.Substitutable)
            Network.PassUntil(() => State == Core.Circuits.CircuitState.Open, Seconds(60));
        var ask = A.Circuits.GetActor("b").Ask<string>("read");
        Pass(1);
        return ask;
    }
}
