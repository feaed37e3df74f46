using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Together;

/// <summary>Node a declares a new epoch in every block, as a chain with stake does.</summary>
[Trait("Rule", "permits")]
public sealed class FrequentEpochTests : ThreeMembers
{
    [Fact]
    public void A_hung_member_is_cut_off_and_taken_back_although_each_marker_outlasts_its_epoch()
    {
        Start(Members, "abc");
        var epoch = 0;
        using var blocks = A.Time.CreateTimer(
            _ => A.Circuits.SetMembership(++epoch, ["a", "b", "c"]), null, Seconds(0.02), Seconds(0.02));

        B.IsPaused = true;
        Network.PassUntil(() => State == CircuitState.Open, Seconds(3));
        SetRoundTrip(0.05);
        B.IsPaused = false;

        Network.PassUntil(() => State == CircuitState.Closed, Seconds(3));
    }

    [Theory]
    [InlineData("b")]
    [InlineData("database")]
    public void A_call_that_began_in_an_earlier_epoch_counts(string peer)
    {
        Start(Members, "abc");
        Assert.True(A.Circuits.TryAcquire(peer, out var permit));

        A.Circuits.SetMembership(1, ["a", "b", "c"]);

        Assert.Equal(CompletionReply.Recorded, A.Circuits.Complete(permit, Outcome.Failure));
    }
}
