using CretoAkka.Calls;
using CretoAkka.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Tests.Latency;

/// <summary>A negative latency is the caller's mistake, and is refused at once.</summary>
[Trait("Rule", "timeouts")]
public class NegativeLatencySpec : CircuitTestKit
{
    private static readonly PeerId Node2 = "node-2";
    private static readonly TimeSpan Negative = TimeSpan.FromTicks(-1);

    [Fact]
    public void A_method_refuses_a_negative_latency_and_records_nothing()
    {
        Assert.Throws<ArgumentOutOfRangeException>("latency", () => Circuits.RecordSuccess(Node2, Negative));
        Assert.Throws<ArgumentOutOfRangeException>("latency", () => Circuits.RecordLatency(Node2, Negative));

        Assert.Empty(Circuits.GetStats());
    }

    [Fact]
    public void A_command_cannot_hold_a_negative_latency()
    {
        Assert.Throws<ArgumentOutOfRangeException>("latency", () => new RecordSuccess(Node2, Negative));
        Assert.Throws<ArgumentOutOfRangeException>("latency", () => new RecordLatency(Node2, Negative));
        Assert.Throws<ArgumentOutOfRangeException>(
            "latency", () => new RecordLatency(Node2, TimeSpan.Zero) with { Latency = Negative });
    }

    [Fact]
    public void Zero_and_null_are_valid_latencies()
    {
        Assert.Equal(CompletionReply.Recorded, Circuits.RecordSuccess(Node2, TimeSpan.Zero));
        Assert.Null(new RecordSuccess(Node2).Latency);
        Assert.Equal(TimeSpan.Zero, new RecordLatency(Node2, TimeSpan.Zero).Latency);
    }
}
