using System.Text.Json;
using System.Text.Json.Serialization;
using CretoAkka.Configuration;

namespace CretoAkka.Node.Operators;

/// <summary>
/// The state that a node reports. Durations are in seconds. Fields added by newer versions are ignored.
/// </summary>
/// <remarks>
/// The records in this file have setters because the generated JSON reader sets a missing init-only property to null,
/// ignoring its initializer.
/// </remarks>
internal sealed record NodeReading
{
    public string Node { get; set; } = "";

    /// <summary>The instance name, or empty for the unnamed instance.</summary>
    public string Instance { get; set; } = "";

    public bool Running { get; set; }

    public DateTimeOffset Time { get; set; }

    /// <summary>The sentence at the top of the node's page.</summary>
    public string Headline { get; set; } = "";

    public bool SeemsCutOff { get; set; }

    public QuorumReading? Quorum { get; set; }

    /// <summary>Null if the node has no groups.</summary>
    public GroupsReading? Groups { get; set; }

    /// <summary>The name of the active alert about a quorum, or null if there is none.</summary>
    [JsonIgnore]
    public string? Alert => Groups?.Alert ?? Quorum?.Alert;

    /// <summary>Whether the node reaches no quorum at all.</summary>
    [JsonIgnore]
    public bool LacksQuorum => Groups is { } all ? all.Lost == all.Total : Quorum?.Reached < Quorum?.Quorum;

    public CircuitReport[] Circuits { get; set; } = [];

    /// <summary>The URL of the runbook.</summary>
    public string Runbook { get; set; } = "";

    /// <summary>The path of the live page.</summary>
    public string Page { get; set; } = "";

    /// <summary>Replaces the default runbook, which is a file of the repository, by the node's own copy.</summary>
    public NodeReading WithRunbookOf(NodeUrl node) => Runbook == DashboardSettings.ReadOnly.Runbook
        ? this with { Runbook = $"{node}/" + $"{Page}/runbook.html".TrimStart('/') }
        : this;

    /// <summary>Parses the JSON. Returns null if it is not a valid report.</summary>
    public static NodeReading? TryParse(string json)
    {
        try
        {
            var reading = JsonSerializer.Deserialize(json, ReadingJson.Default.NodeReading);
            return reading?.Circuits.All(static circuit => circuit is not null) is true ? reading : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

/// <summary>The node's quorum. All numbers are weights.</summary>
internal sealed record QuorumReading
{
    public long Total { get; set; }

    public long Quorum { get; set; }

    public long Reached { get; set; }

    /// <summary>The name of the active alert, or null if there is none.</summary>
    public string? Alert { get; set; }
}

/// <summary>The node's groups.</summary>
internal sealed record GroupsReading
{
    public long Total { get; set; }

    public long Lost { get; set; }

    /// <summary>Sentences that name the worst groups. Empty if all are safe.</summary>
    public string Worst { get; set; } = "";

    /// <inheritdoc cref="QuorumReading.Alert"/>
    public string? Alert { get; set; }
}

/// <summary>A node's report on one peer.</summary>
internal sealed record CircuitReport
{
    public string Peer { get; set; } = "";

    public string State { get; set; } = "";

    public string Mode { get; set; } = "";

    public string Cause { get; set; } = "";

    public bool Suspected { get; set; }

    /// <summary>The name of a <c>PeerReach</c>.</summary>
    public string Reach { get; set; } = "";

    /// <summary>The member through which it is reached. Null if there is no detour.</summary>
    public string? Via { get; set; }

    public bool OnlyCalls { get; set; }

    public string? Evidence { get; set; }

    /// <summary>The time since the peer last answered, or null if it is not silent.</summary>
    public double? SilentFor { get; set; }

    public int ConsecutiveFailures { get; set; }

    public int FailureThreshold { get; set; }

    public double? ChangesIn { get; set; }

    public double? LatencyP50 { get; set; }

    public double? LatencyP99 { get; set; }

    public double Timeout { get; set; }

    public double CallTimeout { get; set; }

    public double? SessionTimeout { get; set; }

    public int Queued { get; set; }

    public int Outstanding { get; set; }

    /// <summary>The number of lost messages.</summary>
    public long Lost { get; set; }

    public long Trips { get; set; }

    /// <summary>The path of the actor that receives the peer's messages, or null if it only takes calls.</summary>
    public string? Address { get; set; }

    /// <summary>The peer's current problem, or null if it is healthy.</summary>
    public TroubleReading? Trouble { get; set; }

    /// <summary>The statistics of the last minute, or null if unknown.</summary>
    public LatelyReading? Lately { get; set; }
}

/// <summary>A peer's current problem.</summary>
internal sealed record TroubleReading
{
    public DateTimeOffset? Since { get; set; }

    public string Cause { get; set; } = "";

    /// <summary>The cause in plain words.</summary>
    public string Why { get; set; } = "";

    public string? Failure { get; set; }

    public long FailedProbes { get; set; }

    /// <summary>The name of the alert, which is also a section of the runbook.</summary>
    public string Alert { get; set; } = "";
}

/// <summary>A peer's statistics over the last minute.</summary>
internal sealed record LatelyReading
{
    public double MessagesPerSecond { get; set; }

    public double? SuccessRateSinceOutage { get; set; }

    public double OutcomesPerSecond { get; set; }

    public long Lost { get; set; }

    /// <summary>The calls that <c>max-concurrent-calls</c> refused.</summary>
    public long OverLimit { get; set; }
}

/// <summary>A node's reply to an operator action.</summary>
internal sealed record ActReading
{
    public string Reply { get; set; } = "";

    public string Message { get; set; } = "";
}

/// <summary>The request body of an operator action.</summary>
internal sealed record ActRequest(double? Seconds, bool OverrideBudget);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(NodeReading))]
[JsonSerializable(typeof(ActReading))]
[JsonSerializable(typeof(ActRequest))]
internal sealed partial class ReadingJson : JsonSerializerContext;
