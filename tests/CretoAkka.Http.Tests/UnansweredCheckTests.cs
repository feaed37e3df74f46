using System.Net;
using CretoAkka.Core.Circuits;
using CretoAkka.Peers;

namespace CretoAkka.Http.Tests;

/// <summary>Health checks get no response, although the same real server answers the requests.</summary>
public sealed class UnansweredCheckTests : HttpTest
{
    private Func<Task<HttpResponseMessage>> _check = Passes;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Requests_close_the_circuit_after_its_open_period_and_the_checks_do_not_open_it_again(bool hangs)
    {
        using var client = ListingClient();
        await CheckAsync();
        _check = hangs ? Hangs : Breaks;
        Pass(20);
        Assert.Equal(CircuitState.Open, Stats.State);

        Pass(30);
        await client.GetAsync(Server.At("/health"));
        await client.GetAsync(Server.At("/health"));
        Pass(60);

        Assert.Equal((CircuitState.Closed, 1), (Stats.State, Stats.Trips));
        Assert.Single(Warnings, warning => warning.Contains("although the peer has answered", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Checks_count_again_once_one_has_passed_although_requests_never_pause()
    {
        using var client = HalfOpenByChecks(Hangs);
        await client.GetAsync(Server.At("/health"));
        _check = Passes;
        for (var i = 0; i < 10; i++, Pass(0.1))
            await client.GetAsync(Server.At("/health"));

        _check = Hangs;
        Pass(2);

        Assert.Equal(CircuitState.Open, Stats.State);
    }

    [Fact]
    public async Task A_request_that_fails_as_a_probe_opens_the_circuit_for_a_whole_period()
    {
        using var client = HalfOpenByChecks(Hangs);
        await client.GetAsync(Server.At("/health"));
        Pass(1);

        await client.GetAsync(Server.At("/status/503"));
        Pass(20);

        Assert.Equal(CircuitState.Open, Stats.State);
    }

    [Fact]
    public void Checks_close_the_circuit_that_waits_for_a_request()
    {
        using var client = HalfOpenByChecks(Hangs);

        _check = Passes;
        Pass(1);

        Assert.Equal(CircuitState.Closed, Stats.State);
    }

    [Fact]
    public void Checks_that_break_every_other_time_do_not_keep_the_circuit_open()
    {
        var count = 0;
        using var client = HalfOpenByChecks(Breaks);

        _check = () => ++count % 2 == 0 ? Passes() : Breaks();
        Pass(3);

        Assert.Equal((CircuitState.Closed, 1), (Stats.State, Stats.Trips));
    }

    [Fact]
    public async Task Requests_do_not_probe_a_peer_that_answers_its_checks_with_a_failure()
    {
        using var client = HalfOpenByChecks(Hangs);

        _check = () => Task.FromResult(new HttpResponseMessage(HttpStatusCode.ServiceUnavailable));
        Pass(200);

        var refusal = await Assert.ThrowsAsync<HttpRequestException>(() => client.GetAsync(Server.At("/health")));
        Assert.Equal(HttpRequestError.ConnectionError, refusal.HttpRequestError);
    }

    [Theory]
    [InlineData(0, CircuitState.HalfOpen)]
    [InlineData(1, CircuitState.Open)]
    public async Task A_late_response_lets_requests_in_only_if_no_check_has_ever_been_in_time(int inTime, CircuitState state)
    {
        using var client = ListingClient();
        await CheckAsync(inTime);
        var late = new TaskCompletionSource<HttpResponseMessage>();
        _check = () => late.Task;
        Pass(1);
        _check = Hangs;
        Pass(1);

        await Task.Run(() => late.SetResult(new())); // Without the test's context, the checks end within this call.
        Pass(2);

        Assert.Equal(state, Stats.State);
    }

    private static Task<HttpResponseMessage> Passes() => Task.FromResult(new HttpResponseMessage());

    private static Task<HttpResponseMessage> Hangs() => new TaskCompletionSource<HttpResponseMessage>().Task;

    private static Task<HttpResponseMessage> Breaks() => throw new HttpRequestException(HttpRequestError.ResponseEnded);

    private HttpClient HalfOpenByChecks(Func<Task<HttpResponseMessage>> check)
    {
        _check = check;
        var client = ListingClient();
        Pass(2);
        Circuits.Hint(Server.Peer, PeerHint.MayBeBack);
        Pass(2);
        Assert.Equal(CircuitState.HalfOpen, Stats.State);
        return client;
    }

    private HttpClient ListingClient() => new(new PeerCircuitHandler(Circuits, new() { HealthCheckPath = "/check", Peers = { Server.Address } })
    {
        InnerHandler = new FuncHandler((request, send) => request.RequestUri!.AbsolutePath == "/check" ? _check() : send())
        {
            InnerHandler = new SocketsHttpHandler { UseProxy = false },
        },
    });
}
