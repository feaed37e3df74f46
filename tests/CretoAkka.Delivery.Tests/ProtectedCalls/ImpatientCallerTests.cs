using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.ProtectedCalls;

[Trait("Rule", "outcomes")]
public sealed class ImpatientCallerTests : CallingNode
{
    public ImpatientCallerTests() => Start(nodes: "a");

    private IEnumerable<string> Warnings =>
        A.Warnings.Where(line => line.Contains("CancellationFailsAfter", StringComparison.Ordinal));

    [Theory]
    [InlineData(0.1, 300, 1, 1)]
    [InlineData(5, 20, 1, 1)]
    [InlineData(0.02, 1000, 1, 0)] // The other members have formed a quorum.
    [InlineData(1.5, 1, 30, 0)] // A user has stopped one batch.
    public void Only_callers_that_keep_waiting_in_vain_cause_a_warning_and_none_opens_the_circuit(
        double patience, int rounds, int calls, int warnings)
    {
        KeepGivingUp(patience, rounds, calls);

        Assert.Equal((warnings, 0), (Warnings.Count(), A.Circuits.GetStats("b").Trips));
    }

    [Fact]
    public void A_peer_that_answers_some_calls_causes_no_warning()
    {
        for (var i = 0; i < 3; i++)
        {
            KeepGivingUp(patience: 2, rounds: 9);
            Answer(1);
        }

        Assert.Empty(Warnings);
    }

    [Fact]
    public void With_the_advised_option_the_circuit_opens_instead()
    {
        KeepGivingUp(patience: 2, rounds: 12, options: new() { CancellationFailsAfter = Seconds(1.9) });

        Assert.Equal((CircuitState.Open, 0), (State, Warnings.Count()));
    }

    private void KeepGivingUp(double patience, int rounds, int calls = 1, CallOptions? options = null)
    {
        for (var round = 0; round < rounds; round++)
        {
            using var caller = new CancellationTokenSource();
            for (var i = 0; i < calls; i++)
                _ = A.Circuits.ExecuteAsync("b", _ => new TaskCompletionSource().Task, caller.Token, options).AsTask();
            Pass(patience);
            caller.Cancel();
        }
    }
}
