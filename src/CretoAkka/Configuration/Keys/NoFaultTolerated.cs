using CretoAkka.Configuration.Hocon;
using CretoAkka.Core.Quorums;

namespace CretoAkka.Configuration.Keys;

/// <summary>Finds members that are too few to tolerate a fault. No circuit to one of them ever opens.</summary>
internal static class NoFaultTolerated
{
    /// <summary>Returns the warning about members; null if they tolerate a fault, or are this node alone.</summary>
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

    /// <summary>Returns the warnings about the members of all instances; none if the settings have errors.</summary>
    public static IEnumerable<ConfigurationProblem> Find(ObjectNode root)
    {
        if (root.Find([CretoKeys.Root]) is not ObjectNode section
            || new InstancesReader(section) is not { Problems.IsEmpty: true } read)
            return [];
        var origin = new ConfigurationOrigin($"{CretoKeys.Root}.{MembersReader.Path}");
        return read.Instances.Values.Prepend(read.Settings)
            .Select(settings => Explain(settings.Quorum.FaultModel, [.. settings.Quorum.Members.Values]))
            .OfType<string>().Distinct(StringComparer.Ordinal)
            .Select(warning => ConfigurationProblem.OfText(origin, warning, found: null));
    }
}
