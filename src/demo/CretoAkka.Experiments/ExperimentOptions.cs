using System.Collections.Immutable;

namespace CretoAkka.Experiments;

/// <summary>What experiment was asked for.</summary>
/// <param name="Kind">Which.</param>
/// <param name="Quick">Whether its faults are short.</param>
/// <param name="Out">Where its files go; null: nowhere.</param>
/// <param name="Seed">For what is random in it.</param>
internal sealed record ExperimentOptions(
    ExperimentKind Kind, bool Quick = false, DirectoryInfo? Out = null, int Seed = 1);

/// <summary>The experiments.</summary>
internal enum ExperimentKind
{
    /// <summary>A peer's process is stopped for a while.</summary>
    HungPeer = 0,

    /// <summary>A peer's process is killed.</summary>
    KilledPeer,

    /// <summary>A peer's process is killed, and another one follows it.</summary>
    RestartedPeer,

    /// <summary>The link to a peer is slow.</summary>
    SlowPeer,

    /// <summary>The link to a peer freezes and thaws.</summary>
    FlappingPeer,

    /// <summary>The link to a peer loses everything, the link back nothing.</summary>
    OneWayCut,

    /// <summary>An operator cuts a healthy replica off while another one is silent.</summary>
    ForcedOpen,

    /// <summary>The process of a group's primary is stopped for a while.</summary>
    HungPrimary,

    /// <summary>The link to a healthy peer is long, and is filled.</summary>
    LongLink,

    /// <summary>The link between two healthy members is cut, and a third reaches both.</summary>
    CutLink,
}

/// <summary>The names of the experiments on the command line, and of their files.</summary>
internal static class ExperimentNames
{
    /// <summary>All of them, in the order in which help lists them.</summary>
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

    /// <summary>The name of one.</summary>
    public static string Of(ExperimentKind kind) => All.Single(pair => pair.Kind == kind).Name;
}
