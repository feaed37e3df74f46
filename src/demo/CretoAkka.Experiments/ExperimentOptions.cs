using System.Collections.Immutable;

namespace CretoAkka.Experiments;

/// <summary>The command-line options of an experiment.</summary>
/// <param name="Kind">The experiment to run.</param>
/// <param name="Quick">Whether to shorten the faults.</param>
/// <param name="Out">The output directory, or null to write no files.</param>
/// <param name="Seed">The random seed.</param>
internal sealed record ExperimentOptions(
    ExperimentKind Kind, bool Quick = false, DirectoryInfo? Out = null, int Seed = 1);

internal enum ExperimentKind
{
    /// <summary>A peer's process is stopped for a while.</summary>
    HungPeer = 0,

    /// <summary>A peer's process is killed.</summary>
    KilledPeer,

    /// <summary>A peer's process is killed and restarted.</summary>
    RestartedPeer,

    /// <summary>The link to a peer is slow.</summary>
    SlowPeer,

    /// <summary>The link to a peer freezes and thaws.</summary>
    FlappingPeer,

    /// <summary>The link to a peer drops all frames, while the reverse direction works.</summary>
    OneWayCut,

    /// <summary>An operator cuts a healthy replica off while another one is silent.</summary>
    ForcedOpen,

    /// <summary>The process of a group's primary is stopped for a while.</summary>
    HungPrimary,

    /// <summary>A high-latency link to a healthy peer is saturated.</summary>
    LongLink,

    /// <summary>The link between two healthy members is cut, and a third reaches both.</summary>
    CutLink,
}

/// <summary>The names of the experiments on the command line, and of their files.</summary>
internal static class ExperimentNames
{
    /// <summary>All experiments, in the order in which the help lists them.</summary>
    public static readonly ImmutableArray<(string Name, ExperimentKind Kind)> All =
    [
        ("hung-peer", ExperimentKind.HungPeer),
        ("killed-peer", ExperimentKind.KilledPeer),
        ("restarted-peer", ExperimentKind.RestartedPeer),
        ("slow-peer", ExperimentKind.SlowPeer),
        ("flapping-peer", ExperimentKind.FlappingPeer),
        ("one-way-cut", ExperimentKind.OneWayCut),
        ("forced-open", ExperimentKind.ForcedOpen),
        ("hung-primary", ExperimentKind.HungPrimary),
        ("long-link", ExperimentKind.LongLink),
        ("cut-link", ExperimentKind.CutLink),
    ];

    public static string Of(ExperimentKind kind) => All.Single(pair => pair.Kind == kind).Name;
}
