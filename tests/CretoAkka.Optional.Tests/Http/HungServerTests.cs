using System.IO.Pipelines;
using CretoAkka.Testing;

namespace CretoAkka.Http.Tests;

/// <summary>The name, the limit and the timeout of an HTTP peer whose server hangs.</summary>
[Trait("Rule", "refusals")]
public sealed class HungServerTests : IDisposable
{
    private readonly VirtualNetwork _network = new() { Seed = 1 };

    public void Dispose() => _network.Dispose();

    [Theory]
    [InlineData("api.example.test:443", "https://api.example.test:443/", "api.example.test")]
    [InlineData("api.example.test:80", "http://api.example.test/", "api.example.test")]
    [InlineData("API.example.test", "https://API.example.test/", "api.example.test")]
    [InlineData("Api.example.test:8443", "https://Api.example.test:8443/", "api.example.test:8443")]
    [InlineData("[::1]:443", "https://[::1]/", "[::1]")]
    public void A_name_that_the_handler_never_uses_gets_one_warning_with_the_name_to_write(
        string written, string address, string right)
    {
        var node = Start(written);

        Assert.Equal(10, CountAdmitted(node, address));

        Assert.Contains($"use the circuit {right},", Assert.Single(node.Warnings), StringComparison.Ordinal);
        Assert.Equal(4, CountAdmitted(Start(right), address));
    }

    [Theory]
    [InlineData("api.example.test:443", "http://api.example.test:443/")]
    [InlineData("api.example.test:80", "https://api.example.test/")]
    [InlineData("Store", "https://api.example.test/")]
    public void A_name_that_is_right_or_that_of_another_server_gets_no_such_warning(string written, string address)
    {
        var node = Start(written);

        CountAdmitted(node, address);

        Assert.DoesNotContain(node.Warnings, line => line.Contains("The settings name", StringComparison.Ordinal));
    }

    [Fact]
    public void A_cancelled_request_that_ignores_its_token_keeps_its_place()
    {
        var node = Start("api.example.test");
        using var caller = new CancellationTokenSource();
        CountAdmitted(node, "https://api.example.test/", caller.Token);

        caller.Cancel();

        Assert.Equal(0, CountAdmitted(node, "https://api.example.test/"));
        _network.Pass(Seconds(11));
        Assert.Equal(4, CountAdmitted(node, "https://api.example.test/"));
    }

    [Fact]
    public async Task A_body_that_hangs_is_a_success_for_the_handler_and_a_timeout_for_a_call()
    {
        var circuits = Start("store").Circuits;
        using var handled = new HttpClient(new PeerCircuitHandler(circuits) { InnerHandler = new EndlessBody() });
        using var bare = new HttpClient(new EndlessBody());
        var address = new Uri("http://store/");

        var request = handled.GetStringAsync(address);
        var call = circuits.ExecuteAsync("whole", token => bare.GetStringAsync(address, token)).AsTask();
        _network.Pass(Seconds(11));

        Assert.Equal((1, false), (circuits.GetStats("store").Successes, request.IsCompleted));
        await Assert.ThrowsAsync<CircuitTimeoutException>(() => call);
    }

    // Each request gets a new handler, as it may from IHttpClientFactory.
    private static int CountAdmitted(VirtualNode node, string address, CancellationToken caller = default) =>
        Enumerable.Range(0, 10).Count(_ =>
        {
            using var http = new HttpMessageInvoker(
                new PeerCircuitHandler(node.Circuits) { InnerHandler = new Deaf() });
            return !http.SendAsync(new(HttpMethod.Get, address), caller).IsCompleted;
        });

    private VirtualNode Start(string peer) =>
        _network.Start("a", hocon: $"creto.circuit-breaker.peers.\"{peer}\".max-concurrent-calls = 4");

    private sealed class EndlessBody : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage { Content = new StreamContent(new Pipe().Reader.AsStream()) });
    }

    private sealed class Deaf : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken) =>
            new TaskCompletionSource<HttpResponseMessage>().Task;
    }
}
