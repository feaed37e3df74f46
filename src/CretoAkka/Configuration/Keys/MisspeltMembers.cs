using CretoAkka.Configuration.Hocon;
using CretoAkka.Configuration.Values;

namespace CretoAkka.Configuration.Keys;

/// <summary>Warns of a member without a peer, if a peer that is no member has nearly the same name.</summary>
internal static class MisspeltMembers
{
    private const int MaxTypos = 2;

    /// <summary>Returns the warnings for all instances. Returns nothing if the settings have errors.</summary>
    public static IEnumerable<ConfigurationProblem> Find(ObjectNode root)
    {
        if (InstancesReader.OfValid(root) is not { } read)
            return [];
        var origin = new ConfigurationOrigin($"{CretoKeys.Root}.{CretoKeys.Members}");
        return read.Instances.Values.Prepend(read.Settings).SelectMany(Explain)
            .Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)
            .Select(warning => ConfigurationProblem.OfText(origin, warning, found: null));
    }

    private static IEnumerable<string> Explain(CretoSettings settings) =>
        from member in settings.Quorum.Members.Keys.Except(settings.Peers.Keys)
        where member.Value != settings.Node
        from peer in settings.Peers.Keys.Except(settings.Quorum.Members.Keys)
        where NearestKey.Distance(member.Value.ToUpperInvariant(), peer.Value.ToUpperInvariant()) <= MaxTypos
        select $"the member {HoconText.Value(member.Value)} has no peer, and the peer {HoconText.Value(peer.Value)} "
            + "is no member; if they are one node, give both the same name";
}
