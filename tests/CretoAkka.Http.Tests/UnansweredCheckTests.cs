using System.Net;
using System.Net.Sockets;
using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Peers;

namespace CretoAkka.Http.Tests;

/// <summary>Health checks get no response, although the same real server answers the requests.</summary>
[Trait("Category", "Long")]
public sealed class UnansweredCheckTests : HttpTest
{
    private Func<Task<HttpResponseMessage>> _check = Passes;
    private int _hung;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task One_answered_request_ends_the_outage_and_the_checks_do_not_begin_another(bool hangs)
    {
        using var client = await InDoubtAsync(hangs ? Hangs : Breaks);
        await client.GetAsync(Server.At("/health"));
        Pass(100);

        Assert.Equal(CircuitState.Closed, Stats.State);
        Assert.Single(Warnings, warning => warning.Contains("although the peer answers calls", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("/hung", 2)]
    [InlineData("/poll", 0)]
    public void A_hung_peer_gets_one_request_a_minute_and_no_endless_poll(string path, int trials)
    {
        using var client = OpenedBy(Hangs);

        for (var i = 0; i < 500; i++, Pass(0.2))
        {
            Circuits.Hint(Server.Peer, PeerHint.MayBeBack);
            _ = client.GetAsync(Server.At(path));
        }

        Assert.Equal(trials, _hung);
    }

    [Theory]
    [InlineData(65, 0)]
    [InlineData(75, 1)]
    public void A_request_with_a_long_timeout_gets_its_trial_later(int seconds, int trials)
    {
        using var client = OpenedBy(Hangs);
        Pass(seconds);

        _ = client.GetAsync(Server.At("/long"));

        Assert.Equal(trials, _hung);
    }

    [Fact]
    public async Task A_request_that_always_fails_does_not_take_every_trial()
    {
        using var client = OpenedBy(Hangs);
        Pass(40);

        await client.GetAsync(Server.At("/status/501"));
        Pass(0.01);
        await client.GetAsync(Server.At("/health"));
        Pass(3);

        Assert.Equal(CircuitState.Closed, Stats.State);
    }

    [Fact]
    public async Task A_peer_that_fails_each_trial_at_once_gets_five_in_a_row()
    {
        using var client = OpenedBy(Hangs);
        Pass(40);

        for (var i = 0; i < 5; i++)
            await client.GetAsync(Server.At("/status/501"));

        var refusal = await Assert.ThrowsAsync<HttpRequestException>(() => client.GetAsync(Server.At("/health")));
        Assert.IsType<CircuitOpenException>(refusal.InnerException);
    }

    [Fact]
    public async Task A_warning_about_a_status_does_not_hide_the_one_about_overruled_checks()
    {
        var count = 0;
        _check = () => count++ == 0 ? Task.FromResult(new HttpResponseMessage(HttpStatusCode.NotFound)) : Hangs();
        using var client = ListingClient();
        Pass(45);

        await client.GetAsync(Server.At("/health"));
        Pass(3);

        Assert.Equal(2, Warnings.Count(warning => warning.Contains("may miss a fault", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_hint_just_before_a_request_does_not_prevent_its_trial()
    {
        using var client = OpenedBy(Hangs);
        Pass(40);

        Circuits.Hint(Server.Peer, PeerHint.MayBeBack);

        Assert.Equal(HttpStatusCode.OK, (await client.GetAsync(Server.At("/health"))).StatusCode);
    }

    [Fact]
    public async Task A_call_that_began_before_the_outage_does_not_overrule_the_checks()
    {
        var answer = new TaskCompletionSource<int>();
        var call = Circuits.ExecuteAsync(Server.Peer, _ => answer.Task, options: new CallOptions { Timeout = TimeSpan.FromMinutes(1) }).AsTask();
        using var client = OpenedBy(Breaks);
        Pass(5);

        answer.SetResult(1);
        await call;
        Pass(10);

        Assert.Equal(CircuitState.Open, Stats.State);
    }

    [Fact]
    public async Task A_single_check_in_time_does_not_undo_a_trial()
    {
        using var client = OpenedBy(Hangs);
        Pass(40);
        var count = 0;
        _check = () => count++ == 0 ? Passes() : Hangs();

        await client.GetAsync(Server.At("/health"));
        Pass(5);

        Assert.Equal(CircuitState.Closed, Stats.State);
    }

    [Fact]
    public async Task Checks_in_doubt_rarely_take_a_connection_from_requests_that_come_every_few_seconds()
    {
        using var client = await InDoubtAsync(Hangs);
        _check = CountHung;

        for (var i = 0; i < 10; i++, Pass(5))
            await client.GetAsync(Server.At("/health"));

        Assert.Equal(2, _hung);
    }

    [Fact]
    public async Task A_success_between_two_outages_does_not_overrule_the_checks()
    {
        using var client = OpenedBy(Hangs);
        _check = Passes;
        for (var i = 0; i < 200 && Stats.State != CircuitState.Closed; i++)
            Pass(0.01);
        await client.GetAsync(Server.At("/health"));
        _check = Hangs;

        Circuits.ForceOpen(Server.Peer, TimeSpan.FromSeconds(5));
        Pass(15);

        Assert.Equal(CircuitState.Open, Stats.State);
    }

    [Fact]
    public async Task A_quiet_poll_does_not_take_the_trial_from_other_requests()
    {
        using var client = OpenedBy(Hangs);
        Pass(40);

        _ = client.GetAsync(Server.At("/poll"));

        Assert.Equal(HttpStatusCode.OK, (await client.GetAsync(Server.At("/health"))).StatusCode);
    }

    [Fact]
    public async Task Checks_in_doubt_do_not_open_the_circuit_during_a_long_poll()
    {
        using var client = await InDoubtAsync(Hangs);

        _ = client.GetAsync(Server.At("/poll"));
        Pass(25);

        Assert.Equal(CircuitState.Closed, Stats.State);
    }

    [Fact]
    public async Task Checks_in_doubt_do_not_close_a_circuit_until_a_request_has_succeeded()
    {
        using var client = await InDoubtAsync(Hangs);
        for (var i = 0; i < 10 && Stats.State == CircuitState.Closed; i++)
            await client.GetAsync(Server.At("/status/500"));
        Pass(5);
        await client.GetAsync(Server.At("/status/500"));
        Pass(120);
        Assert.NotEqual(CircuitState.Closed, Stats.State);

        await client.GetAsync(Server.At("/health"));
        Pass(40);

        Assert.Equal(CircuitState.Closed, Stats.State);
    }

    [Fact]
    public async Task The_doubt_ends_with_its_cause_although_requests_never_pause()
    {
        using var client = await InDoubtAsync(Hangs);
        await client.GetAsync(Server.At("/health"));
        _check = Passes;
        for (var i = 0; i < 300; i++, Pass(0.1))
            await client.GetAsync(Server.At("/health"));

        _check = Hangs;
        Pass(10);

        Assert.Equal(CircuitState.Open, Stats.State);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_refused_connection_or_a_failing_response_always_counts_and_gives_no_trial(bool isRefused)
    {
        using var client = await InDoubtAsync(Hangs);

        _check = () => isRefused
            ? throw new HttpRequestException(HttpRequestError.ConnectionError, inner: new SocketException())
            : Task.FromResult(new HttpResponseMessage(HttpStatusCode.ServiceUnavailable));
        Pass(50);

        var refusal = await Assert.ThrowsAsync<HttpRequestException>(() => client.GetAsync(Server.At("/health")));
        Assert.IsType<CircuitOpenException>(refusal.InnerException);
    }

    [Theory]
    [InlineData(0.7, CircuitState.Closed)]
    [InlineData(15, CircuitState.Open)]
    public async Task Checks_count_again_only_when_they_have_worked_for_a_while(double seconds, CircuitState state)
    {
        using var client = await InDoubtAsync(Hangs);
        Pass(20);
        _check = Passes;
        Pass(seconds);

        _check = Hangs;
        Pass(10);

        Assert.Equal(state, Stats.State);
    }

    [Fact]
    public async Task A_peer_that_is_back_for_its_trial_leaves_no_doubt()
    {
        using var client = OpenedBy(Hangs);
        Pass(40);
        _check = Passes;
        await client.GetAsync(Server.At("/health"));
        Pass(1);
        Assert.Equal(CircuitState.Closed, Stats.State);

        _check = Hangs;
        Pass(10);

        Assert.Equal(CircuitState.Open, Stats.State);
    }

    [Fact]
    public async Task A_member_that_is_suspected_only_for_its_checks_is_trusted_again()
    {
        Circuits.SetMembership(1, [Circuits.Self, Server.Peer]);
        _check = Hangs;
        using var client = ListingClient();
        Pass(10);
        Assert.True(Stats.IsSuspected);

        await client.GetAsync(Server.At("/health"));
        Pass(60);

        Assert.False(Stats.IsSuspected);
    }

    [Fact]
    public async Task An_earlier_outage_does_not_overrule_the_checks_of_a_suspected_member()
    {
        using var client = OpenedBy(Hangs);
        _check = Passes;
        for (var i = 0; i < 200 && Stats.State != CircuitState.Closed; i++)
            Pass(0.01);
        _check = Hangs;
        Circuits.SetMembership(1, [Circuits.Self, Server.Peer]);
        for (var i = 0; i < 6; i++)
            await client.GetAsync(Server.At("/status/500"));
        Pass(0.01);
        await client.GetAsync(Server.At("/health"));

        Pass(60);

        Assert.True(Stats.IsSuspected);
    }

    [Fact]
    public async Task The_pause_after_a_trial_depends_on_its_duration_and_not_on_its_timeout()
    {
        using var client = OpenedBy(Hangs);
        Pass(40);
        var answer = new TaskCompletionSource<int>();
        var trial = Circuits.ExecuteAsync(Server.Peer, _ => answer.Task, options: new CallOptions { Timeout = TimeSpan.FromMinutes(1) }).AsTask();
        Pass(2);
        answer.SetException(new IOException());
        await Assert.ThrowsAsync<IOException>(() => trial);

        Pass(35);

        Assert.Equal(HttpStatusCode.OK, (await client.GetAsync(Server.At("/health"))).StatusCode);
    }

    private static Task<HttpResponseMessage> Passes() => Task.FromResult(new HttpResponseMessage());

    private static Task<HttpResponseMessage> Hangs() => new TaskCompletionSource<HttpResponseMessage>().Task;

    private static Task<HttpResponseMessage> Breaks() => throw new HttpRequestException(HttpRequestError.ResponseEnded);

    private async Task<HttpClient> InDoubtAsync(Func<Task<HttpResponseMessage>> check)
    {
        var client = OpenedBy(check);
        Pass(40);
        await client.GetAsync(Server.At("/health"));
        Pass(3);
        Assert.Equal(CircuitState.Closed, Stats.State);
        return client;
    }

    private HttpClient OpenedBy(Func<Task<HttpResponseMessage>> check)
    {
        _check = check;
        var client = ListingClient();
        Pass(2);
        Assert.Equal(CircuitState.Open, Stats.State);
        return client;
    }

    private Task<HttpResponseMessage> CountHung()
    {
        _hung++;
        return Hangs();
    }

    private PeerCircuitHandlerOptions Listing() => new()
    {
        HealthCheckPath = "/check",
        Peers = { Server.Address },
        TimeoutOf = request => request.RequestUri!.AbsolutePath switch
        {
            "/poll" => Timeout.InfiniteTimeSpan,
            "/long" => TimeSpan.FromSeconds(100),
            _ => null,
        },
    };

    private HttpClient ListingClient() => new(new PeerCircuitHandler(Circuits, Listing())
    {
        InnerHandler = new FuncHandler((request, send) => request.RequestUri!.AbsolutePath switch
        {
            "/check" => _check(),
            "/hung" or "/long" or "/poll" => CountHung(),
            _ => send(),
        })
        {
            InnerHandler = new SocketsHttpHandler { UseProxy = false },
        },
    });
}
