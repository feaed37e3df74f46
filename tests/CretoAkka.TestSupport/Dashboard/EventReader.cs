using System.Net.ServerSentEvents;
using System.Text.Json;

namespace CretoAkka.TestSupport.Dashboard;

/// <summary>Reads the server-sent events of the live page. Reading fails 20 s after the stream was opened.</summary>
internal sealed class EventReader : IAsyncDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(20);

    private readonly HttpResponseMessage _response;
    private readonly CancellationTokenSource _limit = new(Limit);
    private readonly IAsyncEnumerator<SseItem<string>> _events;

    private EventReader(HttpResponseMessage response, Stream stream)
    {
        _response = response;
        _events = SseParser.Create(stream).EnumerateAsync(_limit.Token).GetAsyncEnumerator();
    }

    public string LastEventId { get; private set; } = "";

    public static async Task<EventReader> OpenAsync(HttpClient http, Uri stream, string? lastEvent = null)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, stream);
        if (lastEvent is not null)
            request.Headers.Add("Last-Event-ID", lastEvent);
        var response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        return new EventReader(response.EnsureSuccessStatusCode(), await response.Content.ReadAsStreamAsync());
    }

    /// <summary>Returns the next event, or null if the stream has ended.</summary>
    public async Task<(string Kind, JsonElement Data)?> NextAsync()
    {
        if (!await _events.MoveNextAsync())
            return null;
        var item = _events.Current;
        if (item.EventId is { Length: > 0 } id)
            LastEventId = id;
        return (item.EventType, JsonElement.Parse(item.Data));
    }

    /// <summary>Returns the first event of a kind that satisfies the condition.</summary>
    public async Task<JsonElement> UntilAsync(string kind, Func<JsonElement, bool>? condition = null)
    {
        while (await NextAsync() is { } next)
            if (next.Kind == kind && condition?.Invoke(next.Data) is not false)
                return next.Data;
        throw new InvalidOperationException("The stream has ended.");
    }

    /// <summary>Returns the first state of a peer's circuit that satisfies the condition.</summary>
    public async Task<JsonElement> CircuitAsync(string peer, Func<JsonElement, bool> condition) =>
        Circuit(await UntilAsync("state", state => condition(Circuit(state, peer))), peer);

    public async ValueTask DisposeAsync()
    {
        await _events.DisposeAsync();
        _response.Dispose();
        _limit.Dispose();
    }

    private static JsonElement Circuit(JsonElement state, string peer) => state.GetProperty("circuits")
        .EnumerateArray().FirstOrDefault(circuit => circuit.GetProperty("peer").GetString() == peer);
}
