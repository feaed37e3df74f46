using System.Text.Json.Serialization;

namespace CretoAkka.Dashboard.Json;

/// <summary>The first event that a client receives, as JSON.</summary>
/// <param name="Node">The name of the node.</param>
/// <param name="Instance">A random id of the timeline. It changes when the process restarts.</param>
/// <param name="Interval">The time between two frames, in seconds.</param>
/// <param name="Nodes">The HTTP addresses of the nodes that the page shows.</param>
/// <param name="Control">Whether a client with the token may run commands.</param>
/// <param name="Panel">The additional commands of the application, or null if there are no such commands.</param>
/// <param name="Token">The token with which the page reads all nodes, or null if this node asks for none.</param>
internal sealed record HelloJson(
    string Node, string Instance, double Interval, string[] Nodes, bool Control, PanelJson? Panel, string? Token);

/// <summary>The additional commands of the application, as JSON.</summary>
internal sealed record PanelJson(string Title, ActJson[] Acts);

/// <summary>One command of the application, as JSON.</summary>
internal sealed record ActJson(string Target, string Name);

/// <summary>The options of a command, as JSON.</summary>
/// <param name="Seconds">How long a forced mode lasts. Null means until the circuit is reset.</param>
/// <param name="OverrideBudget">
/// Whether to force the circuit open even if the isolation budget does not allow it.
/// </param>
internal sealed record ActBodyJson(double? Seconds = null, bool OverrideBudget = false);

/// <summary>The result of a command, as JSON.</summary>
internal sealed record ActReplyJson(string Target, string Act, string Reply, string Message);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow)]
[JsonSerializable(typeof(NodeJson))]
[JsonSerializable(typeof(HelloJson))]
[JsonSerializable(typeof(EntryJson[]))]
[JsonSerializable(typeof(ActBodyJson))]
[JsonSerializable(typeof(ActReplyJson))]
internal sealed partial class DashboardJson : JsonSerializerContext;
