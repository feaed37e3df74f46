using CretoAkka.Configuration.Hocon;
using CretoAkka.Core.Quorums;

namespace CretoAkka.Configuration.Keys;

/// <summary>
/// Warns if there are too few members to tolerate a fault. In that case, no circuit to a member ever opens.
/// </summary>
internal static class NoFaultTolerated
{
    /// <summary>Returns the warning, or null if the members tolerate a fault or this node is the only member.</summary>
    public static string? Explain(FaultModel model, IReadOnlyCollection<long> weights)
    {
        var total = weights.Aggregate(Int128.Zero, (sum, weight) => sum + weight);
        if (weights.Count < 2 || QuorumRule.Of(model, total).Faulty > 0)
            return null;
        var remedy = QuorumRule.Of(FaultModel.Crash, total).Faulty > 0
            ? "if your protocol tolerates only crashes, as Raft does, set creto.quorum.fault-model = crash, otherwise "
                + "add a member"
            : "one fault needs 3 members with creto.quorum.fault-model = crash, or 4 with byzantine";
        return FormattableString.Invariant(
            $"{weights.Count} members tolerate no fault, so no circuit to a member opens; {remedy}");
    }

    /// <summary>Returns the warnings for all instances. Returns nothing if the settings have errors.</summary>
    public static IEnumerable<ConfigurationProblem> Find(ObjectNode root)
    {
        if (InstancesReader.OfValid(root) is not { } read)
            return [];
        var origin = new ConfigurationOrigin($"{CretoKeys.Root}.{CretoKeys.Members}");
        return read.Instances.Values.Prepend(read.Settings)
            .Select(settings => Explain(settings.Quorum.FaultModel, [.. settings.Quorum.Members.Values]))
            .OfType<string>().Distinct(StringComparer.Ordinal)
            .Select(warning => ConfigurationProblem.OfText(origin, warning, found: null));
    }
}
