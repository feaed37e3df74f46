using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using CretoAkka.Dashboard.Http;

namespace CretoAkka.Node.Operators;

/// <summary>An HTTP client for a node's dashboard endpoints.</summary>
/// <param name="url">The node's address.</param>
/// <param name="timeout">The timeout for a response or the next stream event. Null means 10 s.</param>
internal sealed class NodeClient(NodeUrl url, TimeSpan? timeout = null) : IDisposable
{
    private readonly TimeSpan _timeout = timeout ?? TimeSpan.FromSeconds(10);

    // No overall timeout, because the event stream never ends.
    // A redirect would pass the token on to its target.
    private readonly HttpClient _http =
        new(new SocketsHttpHandler { AllowAutoRedirect = url.Token is null }) { Timeout = Timeout.InfiniteTimeSpan };

    /// <summary>The circuits as JSON.</summary>
    /// <exception cref="OperatorException">The node does not respond, or returns an error.</exception>
    public async Task<string> ReadAsync(CancellationToken cancellation)
    {
        using var request = Get(url.Circuits);
        return await InTimeAsync(
            async limit =>
            {
                using var response = await SendAsync(request, limit);
                return await response.Content.ReadAsStringAsync(limit);
            },
            cancellation);
    }

    /// <summary>Yields the circuits as JSON for each update from the node, even if nothing changed.</summary>
    /// <exception cref="OperatorException">The node does not respond, or returns an error.</exception>
    /// <exception cref="OperationCanceledException">The stream timed out, or the caller cancelled.</exception>
    public async IAsyncEnumerable<string> StreamAsync([EnumeratorCancellation] CancellationToken cancellation)
    {
        using var request = Get(url.Stream);
        request.Headers.Accept.Add(new MediaTypeWithQualityHeaderValue("text/event-stream"));
        using var response = await InTimeAsync(limit => SendAsync(request, limit), cancellation);
        using var silence = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        silence.CancelAfter(_timeout);
        await using var body = await response.Content.ReadAsStreamAsync(silence.Token);
        await foreach (var item in SseParser.Create(body).EnumerateAsync(silence.Token))
        {
            silence.CancelAfter(_timeout);
            if (item.EventType == "state")
                yield return item.Data;
        }
    }

    /// <summary>Forces, resets or releases a peer's circuit.</summary>
    /// <returns>The node's reply, formatted for display.</returns>
    /// <exception cref="OperatorException">The request failed or was rejected.</exception>
    public async Task<string> ActAsync(PeerAct act, CancellationToken cancellation)
    {
        using var request = Request(HttpMethod.Post, url.Act(act.Peer, act.Name), url.Token);
        request.Headers.Add("Creto-Deadline", (await DeadlineAsync(cancellation)).ToString("O"));
        request.Content = new StringContent(
            JsonSerializer.Serialize(
                new ActRequest(act.Duration?.TotalSeconds, act.OverrideBudget), ReadingJson.Default.ActRequest),
            Encoding.UTF8,
            "application/json");
        return await InTimeAsync(
            async limit =>
            {
                using var response = await SendAsync(request, limit, HttpStatusCode.Conflict);
                var reply = Read(await response.Content.ReadAsStringAsync(limit), ReadingJson.Default.ActReading);
                var advice = reply?.Reply == "BudgetSpent" ? " To override that, add --override-budget." : "";
                var said = CircuitText.Printable(
                    $"{act.Peer}: {act.Name}: {reply?.Message}", CircuitText.SentenceLength);
                return response.StatusCode == HttpStatusCode.OK ? said : throw new OperatorException(said + advice);
            },
            cancellation);
    }

    // A node that is only read must not learn a token that commands other nodes.
    private HttpRequestMessage Get(Uri endpoint) =>
        Request(HttpMethod.Get, endpoint, url.Token is { } token ? Tokens.ForReading(token) : null);

    private HttpRequestMessage Request(HttpMethod method, Uri endpoint, string? token)
    {
        if (token.AsSpan().ContainsAnyExceptInRange(' ', '~'))
            throw new OperatorException("The token has characters that are not allowed.");
        var request = new HttpRequestMessage(method, endpoint);
        if (token is not null)
            request.Headers.Add(Tokens.Header, token);
        request.Headers.Authorization =
            url.Login is { } login ? new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(login)))
            : token is null ? null
            : new("Bearer", token);
        return request;
    }

    // A node that hangs must not run the command after this client has given up. Its own clock decides that.
    private async Task<DateTimeOffset> DeadlineAsync(CancellationToken cancellation) =>
        (Read(await ReadAsync(cancellation), ReadingJson.Default.NodeReading)?.Time ?? default) + (_timeout / 2);

    private T? Read<T>(string body, JsonTypeInfo<T> type)
    {
        try
        {
            return JsonSerializer.Deserialize(body, type);
        }
        catch (JsonException e)
        {
            throw new OperatorException($"{url} did not send the reply of a node. Check the address.", e);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _http.Dispose();

    private async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellation, HttpStatusCode? alsoTaken = null)
    {
        var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellation);
        if (response.StatusCode == HttpStatusCode.OK || response.StatusCode == alsoTaken)
            return response;
        using (response)
            throw new OperatorException(await RefusalAsync(response, cancellation));
    }

    private async Task<T> InTimeAsync<T>(Func<CancellationToken, Task<T>> ask, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(_timeout);
        try
        {
            return await ask(limit.Token);
        }
        catch (HttpRequestException e)
        {
            throw new OperatorException($"{url} does not answer: {e.Message}", e);
        }
        catch (OperationCanceledException e) when (!cancellation.IsCancellationRequested)
        {
            throw new OperatorException(
                string.Create(
                    CultureInfo.InvariantCulture, $"{url} did not answer within {_timeout.TotalSeconds:0.#} s."),
                e);
        }
    }

    // A node explains errors in plain text. Other content may come from an unrelated server, and is not shown.
    private async Task<string> RefusalAsync(HttpResponseMessage response, CancellationToken cancellation)
    {
        var status = string.Create(
            CultureInfo.InvariantCulture, $"{url} answered {(int)response.StatusCode} ({response.ReasonPhrase})");
        if (response.Headers.Location is { } other)
            return $"{status}. It redirects to {CircuitText.Printable($"{other}", CircuitText.SentenceLength)}";
        if (response.Content.Headers.ContentType?.MediaType != "text/plain")
            return status + ".";
        var said = await response.Content.ReadAsStringAsync(cancellation);
        return $"{status}: {CircuitText.Printable(said.Split('\n')[0], CircuitText.SentenceLength)}";
    }
}

/// <summary>A node is unreachable or rejected a request. The message is one sentence for the operator.</summary>
internal sealed class OperatorException(string message, Exception? inner = null) : Exception(message, inner);
