using System.Text.Json;
using System.Text.Json.Nodes;

namespace CretoAkka.EndToEnd.Tests.Dashboard;

/// <summary>Frames of a node's stream, for a test to modify.</summary>
internal static class Frames
{
    /// <summary>The state of node-2, with one circuit for each peer.</summary>
    public static JsonObject State(params string[] peers) => new()
    {
        ["node"] = "node-2",
        ["running"] = true,
        ["time"] = "2026-01-01T00:00:00Z",
        ["quorum"] = null,
        ["circuits"] = new JsonArray([.. peers.Select(Circuit)]),
    };

    /// <summary>A closed circuit.</summary>
    public static JsonObject Circuit(string peer) => JsonNode.Parse($$$"""
        {"peer":{{{JsonSerializer.Serialize(peer)}}},"state":"Closed","mode":"Automatic","cause":"None",
        "reach":"Reached",
        "suspected":false,"evidence":null,"weight":0,"successes":1,"failures":0,"rejected":0,"trips":0,"successRate":1,
        "consecutiveFailures":0,"failureThreshold":5,"probesInFlight":0,"halfOpenMaxCalls":3,"probesSucceeded":0,
        "successThreshold":2,"timeInState":1,"changesIn":null,"latencyP50":null,"latencyP99":null,"timeout":1,
        "adaptive":true,"queuedBytes":0,"trickled":0,"busy":false,"session":true,
        "critical":{"waiting":0,"inFlight":0,"superseded":0,"expired":0,"delivered":0},
        "normal":{"waiting":0,"inFlight":0,"superseded":0,"expired":0,"delivered":0},
        "bulk":{"waiting":0,"inFlight":0,"superseded":0,"expired":0,"delivered":0}}
        """)!.AsObject();
}
