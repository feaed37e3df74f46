using System.Collections.Immutable;
using CretoAkka.Configuration.Hocon;

namespace CretoAkka.Configuration.Keys;

/// <summary>A value that was built in code, so that it needs no parsing.</summary>
internal sealed record CodeNode(object? Value) : ConfigurationNode(ConfigurationOrigin.Code);

/// <summary>Writes settings that were built in code as a section, so that the reader of files checks them.</summary>
internal static class SettingsInCode
{
    private static readonly ObjectNode Empty = ObjectNode.Empty with { Origin = ConfigurationOrigin.Code };

    /// <summary>Returns the section <c>creto</c>. A peer's section has only the values that it overrides.</summary>
    public static ObjectNode SectionOf(CretoSettings settings)
    {
        var inherited = CretoKeys.PeerBinder.Values(settings.Default).ToHashSet();
        var peers = Names(settings.Peers, peer =>
            Section(CretoKeys.OfPeer, CretoKeys.PeerBinder.Values(peer).Where(value => !inherited.Contains(value))));
        return Section(CretoKeys.OfNode, CretoKeys.NodeBinder.Values(settings))
            .With(ObjectNode.At(CretoKeys.PeerSections, peers))
            .With(ObjectNode.At(CretoKeys.Members, Names(settings.Quorum.Members, weight => new CodeNode(weight))));
    }

    /// <summary>Returns the section of one peer.</summary>
    public static ObjectNode SectionOf(PeerSettings settings) =>
        Section(CretoKeys.OfPeer, CretoKeys.PeerBinder.Values(settings));

    private static ObjectNode Section(SettingKeyTable table, IEnumerable<(string Id, object? Value)> given) => table.All
        .Join(given, key => key.Id, one => one.Id, (key, one) => ObjectNode.At(key.Path, new CodeNode(one.Value)))
        .Aggregate(Empty, (section, value) => section.With(value));

    private static ObjectNode Names<T>(ImmutableDictionary<PeerId, T> named, Func<T, ConfigurationNode> node) =>
        Empty with { Fields = named.ToImmutableDictionary(one => one.Key.Value, one => node(one.Value)) };
}
