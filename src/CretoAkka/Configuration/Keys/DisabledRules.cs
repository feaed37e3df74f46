using CretoAkka.Configuration.Hocon;

namespace CretoAkka.Configuration.Keys;

/// <summary>Finds a changed setting of a rule that is not enabled, such as <c>failure-rate.rate</c>.</summary>
/// <remarks>Peers and instances inherit settings, so a rule counts as enabled if any of them enables it.</remarks>
internal static class DisabledRules
{
    private const string Session = "session";

    private static readonly (string Name, Func<PeerSettings, bool> IsOn)[] OfCircuits =
    [
        ("failure-rate", static peer => peer.CallFailureRate is not null),
        ("slow-calls", static peer => peer.SlowCalls is not null),
    ];

    /// <summary>Returns one problem for each such rule, or none if the section <c>creto</c> has errors.</summary>
    /// <param name="root">The configuration.</param>
    /// <param name="reference">The defaults. A copy of a default is no mistake.</param>
    public static IEnumerable<ConfigurationProblem> Find(ObjectNode root, ObjectNode reference)
    {
        if (root.Find([CretoKeys.Root]) is not ObjectNode section || InstancesReader.OfValid(root) is not { } read)
            return [];
        var rules = read.Instances.OrderBy(instance => instance.Key, StringComparer.Ordinal)
            .SelectMany(instance => Disabled([InstancesReader.Section, instance.Key], instance.Value, [instance.Value]))
            .Concat(Disabled([], read.Settings, [read.Settings, .. read.Instances.Values]));
        return rules.SelectMany(rule => Changed(section, rule, reference).Take(1));
    }

    private static IEnumerable<Rule> Disabled(string[] above, CretoSettings own, CretoSettings[] affected)
    {
        if (affected.All(each => each.Session.FailureRate is null))
            yield return new([.. above, Session], Session, "failure-rate");
        foreach (var (name, isOn) in OfCircuits)
        {
            if (!affected.Any(each => each.Peers.Values.Append(each.Default).Any(isOn)))
                yield return new([.. above, CretoKeys.Circuits], CretoKeys.Circuits, name);
            foreach (var peer in own.SortedPeers)
            {
                if (!affected.Any(each => each.Peers.TryGetValue(peer, out var settings) && isOn(settings)))
                    yield return new(
                        [.. above, CretoKeys.Circuits, CretoKeys.Peers, peer.Value], CretoKeys.Circuits, name);
            }
        }
    }

    private static IEnumerable<ConfigurationProblem> Changed(ObjectNode section, Rule rule, ObjectNode reference)
    {
        var path = string.Join('.', rule.Above.Append(rule.Name).Select(HoconText.Segment).Prepend(CretoKeys.Root));
        return
            from leaf in section.Find([.. rule.Above, rule.Name])?.Leaves(path) ?? []
            let key = leaf.Path[(leaf.Path.LastIndexOf('.', StringComparison.Ordinal) + 1)..]
            let usual = reference.Find([CretoKeys.Root, rule.Section, rule.Name, key]) as TextNode
            where key != "enabled" && (leaf.Value as TextNode)?.Text != usual?.Text
            orderby leaf.Value.Origin.Line, key
            select ConfigurationProblem.OfNode(
                leaf.Value.Origin, leaf.Path, leaf.Value,
                $"{rule.Name}.enabled = on with it, because a rule that is off has no effect");
    }

    /// <summary>A rule at a path, and the section that has its defaults.</summary>
    private sealed record Rule(string[] Above, string Section, string Name);
}
