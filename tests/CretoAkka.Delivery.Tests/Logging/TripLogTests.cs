using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Logging;

public sealed class TripLogTests : CallingNode
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_warning_of_a_trip_has_the_last_exception_escaped_and_shortened(bool isThrown)
    {
        Start(nodes: "a");
        for (var call = 1; call <= 5; call++)
        {
            var error = new IOException($"call {call}\nfailed{new string('!', 5000)}");
            var result =
                await A.Circuits.TryExecuteAsync("b", _ => isThrown ? throw error : Task.FromException<int>(error));
            Assert.Same(error, result.Error);
        }
        Network.Settle();

        var warning = Assert.Single(A.Warnings);
        Assert.Contains(@"IOException: ""call 5\u000afailed!", warning, StringComparison.Ordinal);
        Assert.InRange(warning.Length, 0, 500);
    }

    [Fact]
    public void A_timeout_is_named_in_its_own_trip_and_not_in_the_next()
    {
        Start("creto.circuit-breaker.failure-threshold = 1", "a");
        Call(Never);
        Assert.Contains(nameof(CircuitTimeoutException), A.Warnings[^1], StringComparison.Ordinal);

        A.Circuits.Reset("b");
        A.Circuits.RecordFailure("b");
        Network.Settle();

        Assert.EndsWith("because of ConsecutiveFailures", A.Warnings[^1], StringComparison.Ordinal);
    }
}
