namespace CretoAkka.Http.Tests;

public sealed class CallSettingsTests()
    : HttpTest("creto.circuit-breaker { max-concurrent-calls = 1, call-timeout = 500ms }")
{
    [Fact]
    public async Task The_limit_and_the_call_timeout_apply_to_requests_but_not_to_endless_polls()
    {
        using var client = Client(new()
        {
            TimeoutOf = request => request.RequestUri!.AbsolutePath == "/poll" ? Timeout.InfiniteTimeSpan : null,
        });
        Server.Hangs = true;
        var (poll, hung) = (client.GetAsync("/poll"), client.GetAsync("/health"));
        await Server.ReceivesAsync("/poll");

        var refused = await Assert.ThrowsAsync<HttpRequestException>(() => client.GetAsync("/health"));
        Assert.True(refused.InnerException is CircuitOpenException { Rejection.IsOverLimit: true });
        Pass(0.6);
        var late = await Assert.ThrowsAsync<HttpRequestException>(() => hung);
        Assert.Equal(Ms(500), Assert.IsType<CircuitTimeoutException>(late.InnerException).Timeout);

        Server.Hangs = false;
        Assert.True((await client.GetAsync("/health")).IsSuccessStatusCode);
        Assert.False(poll.IsCompleted);
    }
}
