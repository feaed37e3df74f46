using System.Net;
using System.Runtime.ExceptionServices;
using CretoAkka.Calls;
using CretoAkka.Gates;

namespace CretoAkka.Http;

/// <summary>
/// One health check of a peer: a GET request that passes all handlers of a client. The result is taken where the
/// request passes the <see cref="PeerCircuitHandler"/>. Thread-safe.
/// </summary>
internal sealed class HttpCheckRun(CheckEndpoint endpoint, CheckOvertime overtime) : ICheckRun
{
    private static readonly HttpRequestOptionsKey<HttpCheckRun> Key = new("CretoAkka.HealthCheck");

    private static readonly CheckResult NotSent =
        new(Outcome.Neutral, $"another handler kept it from reaching {nameof(PeerCircuitHandler)}");

    private static readonly CheckResult NotRepeated =
        new(Outcome.Neutral, "it got status 401, and an outer handler then failed or took too long");

    private volatile Attempt? _attempt;

    // The result of a 401. It counts unless an outer handler repeats the request with a new token.
    private volatile CheckResult? _challenged;

    // The first result counts, although an outer handler may send the request several times.
    private Ending? _ending;

    /// <inheritdoc/>
    public CheckResult Result => Volatile.Read(ref _ending)?.Result
        ?? (_challenged is null ? _attempt?.Blame(CheckResult.TimedOut) ?? NotSent : NotRepeated);

    /// <summary>Returns the check to which a request belongs, or null if it is a request of the application.</summary>
    public static HttpCheckRun? Of(HttpRequestMessage request) =>
        request.Options.TryGetValue(Key, out var run) ? run : null;

    /// <inheritdoc/>
    public Task RunAsync(CancellationToken token) => overtime.RunAsync(RequestAsync, token);

    private async Task RequestAsync(CancellationToken token)
    {
        try
        {
            using var client = endpoint.Owner.CreateClient();
            (client as HttpClient)?.Timeout = Timeout.InfiniteTimeSpan; // The check has a timeout of its own.
            using var request = CreateRequest(client as HttpClient);
            using var response = await client.SendAsync(request, token).ConfigureAwait(false);
            if (_challenged is { } challenged)
                End(challenged, error: null);
        }
        catch (Exception e)
        {
            End(_attempt is null ? CheckResult.Of(Outcome.Neutral, e) : Result, e);
        }
        if (Volatile.Read(ref _ending)?.Error is { } error)
            ExceptionDispatchInfo.Throw(error);
    }

    /// <summary>Sends the check through the inner handlers, and keeps its result.</summary>
    /// <returns>
    /// Status 200. Otherwise the checks of a dead peer would open a breaker that all hosts of the client share. Only a
    /// 401 is returned as it is, because a handler may need it to renew its token.
    /// </returns>
    public async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, Func<Task<HttpResponseMessage>> send, CancellationToken timeout)
    {
        if (endpoint.Call is { } call) // An outer handler, such as a load balancer, may have chosen another host.
            (request.RequestUri, request.Headers.Host) = (endpoint.At(request.RequestUri!.PathAndQuery), call.Host);
        var attempt = _attempt = new(request, request.RequestUri!);
        _challenged = null;
        HttpResponseMessage? response = null;
        try
        {
            response = await send().ConfigureAwait(false);
            endpoint.HasAnswered = true;
            var result = (attempt with { Request = response.RequestMessage ?? request }).Blame(Judge(response));
            if (response.StatusCode == HttpStatusCode.Unauthorized)
            {
                _challenged = result;
                return response;
            }
            End(result, error: null);
        }
        catch (Exception e)
        {
            End(attempt.Blame(Judge(e, attempt.SentTo, timeout)), e);
        }
        response?.Dispose();
        return new(HttpStatusCode.OK) { RequestMessage = request };
    }

    private CheckResult Judge(Exception error, Uri peer, CancellationToken timeout)
    {
        var isFailure = (error is OperationCanceledException && timeout.IsCancellationRequested)
            || (HttpRejections.IsOverLimit(error) && !RequestWitness.IsOfOtherHost(error, peer))
            || (RequestErrors.IsOfConnection(error) && !RequestWitness.IsOfOtherHost(error, peer)
                && !MayBeMisunderstood(error));
        return CheckResult.Of(isFailure ? Outcome.Failure : Outcome.Neutral, error);
    }

    // A server may close the connection of a check that has the wrong HTTP version, or no client certificate. That is
    // possible until a request has shown how to call it, or a check has been answered. A refused request shows that
    // too, but a call that the interceptor refuses does not.
    private bool MayBeMisunderstood(Exception error) =>
        endpoint is { Call: null, HasAnswered: false, Owner.Circuits.Clients.HasInterceptor: true }
        && error is HttpRequestException
        {
            HttpRequestError: not (HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError),
        };

    private CheckResult Judge(HttpResponseMessage response)
    {
        var problem = FormattableString.Invariant($"it got status {(int)response.StatusCode}");
        // The path may be the peer's readiness check, which fails until that peer has a quorum, and so until this node
        // lets it in again.
        if (endpoint.Owner.Options.IsFailure(response))
            return endpoint.Owner.Circuits.MissesTooManyMembers ? CheckResult.Passed : new(Outcome.Failure, problem);
        return (int)response.StatusCode is >= 400 and < 500 ? new(Outcome.Success, problem) : CheckResult.Passed;
    }

    private HttpRequestMessage CreateRequest(HttpClient? client)
    {
        var request = new HttpRequestMessage(HttpMethod.Get, endpoint.At(endpoint.Owner.Options.HealthCheckPath));
        if (endpoint.Call is { } call)
            (request.Headers.Host, request.Version, request.VersionPolicy) = call;
        else if (client is not null)
            (request.Version, request.VersionPolicy) = (client.DefaultRequestVersion, client.DefaultVersionPolicy);
        request.Options.Set(Key, this);
        return request;
    }

    private void End(CheckResult result, Exception? error) =>
        Interlocked.CompareExchange(ref _ending, new(result, error), null);

    private sealed record Ending(CheckResult Result, Exception? Error);

    private sealed record Attempt(HttpRequestMessage Request, Uri SentTo)
    {
        // The failure of a host to which the peer has redirected the check is not the peer's.
        public CheckResult Blame(CheckResult result) =>
            result.Outcome == Outcome.Failure && RequestJudge.IsRedirected(Request, SentTo)
                ? new(Outcome.Neutral, $"it went on to {Request.RequestUri?.Authority}, where {result.Problem}")
                : result;
    }
}
