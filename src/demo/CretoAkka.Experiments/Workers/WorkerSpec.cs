using System.Collections.Immutable;
using System.Text.Json;

namespace CretoAkka.Experiments.Workers;

/// <summary>The specification of a worker process, which is passed on its command line.</summary>
internal sealed record WorkerSpec
{
    /// <summary>The name of the node and its actor system.</summary>
    public required string Name { get; init; }

    /// <summary>The sending method, or null if the worker only receives.</summary>
    public Way? Way { get; init; }

    /// <summary>The Akka.Remote port on 127.0.0.1, or 0 for any free port.</summary>
    public int Port { get; init; }

    /// <summary>The port that other nodes connect to, or null to use the listening port.</summary>
    public int? PublicPort { get; init; }

    /// <summary>Whether Akka.Remote runs on the socket transport instead of DotNetty.</summary>
    public bool UsesSockets { get; init; }

    /// <summary>The nodes that the worker sends to.</summary>
    public ImmutableArray<PeerAddress> Peers { get; init; } = [];

    /// <summary>The members of the worker's replica group, in order. Empty if the worker is not a replica.</summary>
    public ImmutableArray<string> Group { get; init; } = [];

    /// <summary>The secret from which the group's keys are derived.</summary>
    public string Secret { get; init; } = "";

    /// <summary>How long a replica waits before it starts a view change.</summary>
    public TimeSpan ViewTimeout { get; init; } = TimeSpan.FromHours(1);

    /// <summary>Whether the circuits of replicas advise them that their primary has failed.</summary>
    public bool IsAdvised { get; init; }

    /// <summary>Whether each write waits for the previous one to complete.</summary>
    public bool WritesOneByOne { get; init; }

    /// <summary>The profile of a process that sends or receives loads. Empty means the defaults.</summary>
    public string? Profile { get; init; }

    /// <summary>Whether such a process uses detours.</summary>
    public bool Detours { get; init; }

    public string ToText() => JsonSerializer.Serialize(this);

    /// <summary>Parses a specification from JSON.</summary>
    /// <exception cref="ExperimentException">The text is not a valid specification.</exception>
    public static WorkerSpec Parse(string text)
    {
        try
        {
            return JsonSerializer.Deserialize<WorkerSpec>(text) ?? throw new ExperimentException("No worker is null.");
        }
        catch (JsonException e)
        {
            throw new ExperimentException($"No process of an experiment: {e.Message}");
        }
    }
}

/// <summary>A node that messages are sent to.</summary>
/// <param name="Name">The node's name.</param>
/// <param name="Port">The node's port on 127.0.0.1.</param>
internal sealed record PeerAddress(string Name, int Port)
{
    /// <summary>The name of a replica's actor, below /user.</summary>
    public const string ReplicaName = "replica";

    /// <summary>The path of the actor that receives the messages.</summary>
    public string Path => PathOf(SinkActor.Name);

    /// <summary>The path of the replica actor, if the node has one.</summary>
    public string ReplicaPath => PathOf(ReplicaName);

    private string PathOf(string actor) => string.Create(
        System.Globalization.CultureInfo.InvariantCulture, $"akka.tcp://{Name}@127.0.0.1:{Port}/user/{actor}");
}

/// <summary>An experiment cannot run, or its own machinery failed. The message is suitable for users.</summary>
internal sealed class ExperimentException(string message) : Exception(message);
