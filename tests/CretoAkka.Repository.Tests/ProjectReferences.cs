namespace CretoAkka.Repository.Tests;

/// <summary>The allowed project references. All of them point towards the pure cores.</summary>
internal static class ProjectReferences
{
    private static readonly Dictionary<string, string[]> Arrows = new(StringComparer.Ordinal)
    {
        ["CretoAkka.Core"] = [],
        ["CretoAkka.Pbft"] = [],
        ["CretoAkka.Simulation"] = ["CretoAkka", "CretoAkka.Pbft"],
        ["CretoAkka"] = ["CretoAkka.Core", "CretoAkka.Sockets"],
        ["CretoAkka.Clustering"] = ["CretoAkka"],
        ["CretoAkka.Authentication"] = ["CretoAkka"],
        ["CretoAkka.Prometheus"] = ["CretoAkka"],
        ["CretoAkka.Hosting"] = ["CretoAkka"],
        ["CretoAkka.Http"] = ["CretoAkka"],
        ["CretoAkka.Grpc"] = ["CretoAkka"],
        ["CretoAkka.Dashboard"] = ["CretoAkka"],
        ["CretoAkka.Persistence"] = ["CretoAkka"],
        ["CretoAkka.Testing"] = ["CretoAkka"],
        ["CretoAkka.Sockets"] = [],
        ["CretoAkka.Templates"] = [],

        // The demo: replica processes, the experiments on them, and the tool that wires everything together.
        ["CretoAkka.Replicas"] =
        [
            "CretoAkka", "CretoAkka.Authentication", "CretoAkka.Clustering", "CretoAkka.Dashboard", "CretoAkka.Pbft",
            "CretoAkka.Prometheus", "CretoAkka.Simulation",
        ],
        ["CretoAkka.Experiments"] = ["CretoAkka.Replicas", "CretoAkka.Testing"],
        ["CretoAkka.Node"] =
            ["CretoAkka.Experiments", "CretoAkka.Hosting", "CretoAkka.Replicas", "CretoAkka.Simulation"],

        // Nothing references the samples. Each uses the packages that its reader would use.
        ["ActorRaft"] = ["CretoAkka"],
        ["BareNode"] = ["CretoAkka", "CretoAkka.Persistence"],
        ["CallingClient"] = ["CretoAkka"],
        ["ClusteredNode"] = ["CretoAkka.Clustering", "CretoAkka.Hosting"],
        ["CretoNode"] = ["CretoAkka.Dashboard", "CretoAkka.Hosting", "CretoAkka.Prometheus"],
        ["HostedNode"] = ["CretoAkka.Hosting"],
        ["OwnConnections"] = ["CretoAkka"],
        ["RaftNode"] = ["CretoAkka.Http"],
        ["Register"] = ["CretoAkka.Dashboard"],
    };

    private static readonly string[] Pure = ["CretoAkka.Core", "CretoAkka.Pbft"];

    /// <summary>Describes each reference of a project that is not allowed.</summary>
    public static IEnumerable<string> Faults(ProjectFile project)
    {
        if (!Arrows.ContainsKey(project.Name))
            yield return $"{project.Name} is not among the projects whose references are laid down.";

        foreach (var target in project.Projects.Where(target => !MayKnow(project.Name, target)))
            yield return $"{project.Name} must not reference {target}.";

        if (!Pure.Contains(project.Name, StringComparer.Ordinal))
            yield break;
        foreach (var reference in project.LeakingReferences)
            yield return $"{project.Name} is a pure core and must not reference {reference}.";
    }

    private static bool MayKnow(string from, string to) =>
        Arrows.TryGetValue(from, out var targets) && targets.Contains(to, StringComparer.Ordinal);
}
