using CretoAkka.Configuration.Hocon;

namespace CretoAkka.Configuration.Keys;

/// <summary>
/// Finds each <c>request-timeout</c> that has no effect because the adaptive timeout is on. There is no warning if
/// <c>base-timeout</c> has the same value, because then both were set on purpose, as the profiles do.
/// </summary>
internal static class UnusedTimeouts
{
    private const string Expected =
        "adaptive-timeout.shortens-calls = off with it, because the adaptive timeout replaces it";

    /// <summary>
    /// Returns one problem for each unused timeout. Returns nothing if the section <c>creto</c> has errors.
    /// </summary>
    public static IEnumerable<ConfigurationProblem> Find(ObjectNode root)
    {
        if (root.Find([CretoKeys.Root]) is not ObjectNode section)
            return [];
        var read = new InstancesReader(section);
        return read.Problems.IsEmpty
            ? [
                .. In(section, [], read.Settings),
                .. read.Instances.OrderBy(instance => instance.Key, StringComparer.Ordinal)
                    .SelectMany(instance => In(section, [InstancesReader.Section, instance.Key], instance.Value)),
            ]
            : [];
    }

    /// <summary>Returns whether calls ignore the request timeout of these settings.</summary>
    public static bool IsUnused(PeerSettings settings) =>
        settings.AdaptiveTimeout is { ShortensCalls: true } adaptive && adaptive.BaseTimeout != settings.RequestTimeout;

    private static IEnumerable<ConfigurationProblem> In(ObjectNode section, string[] above, CretoSettings settings) =>
        from circuits in settings.Peers.OrderBy(peer => peer.Key.Value, StringComparer.Ordinal)
            .Select(peer => (
                Path: (string[])[.. above, CretoKeys.Circuits, CretoKeys.Peers, peer.Key.Value], Settings: peer.Value))
            .Prepend(([.. above, CretoKeys.Circuits], settings.Default))
        where IsUnused(circuits.Settings)
        let written = section.Find([.. circuits.Path, PeerKeys.RequestTimeout.Path])
        where written is not null && !IsDefault(written, circuits.Settings)
        let path = string.Join('.', circuits.Path.Select(HoconText.Segment).Prepend(CretoKeys.Root))
        select ConfigurationProblem.OfNode(
            written.Origin,
            $"{path}.{PeerKeys.RequestTimeout.Path}",
            written,
            Expected,
            $"{path}.{PeerKeys.CallTimeout.Path}");

    // Whether the timeout was left at its default. If Akka has parsed the configuration, the origin is unknown and the
    // value may still come from reference.conf. A value that equals the default is then assumed to come from there.
    private static bool IsDefault(ConfigurationNode written, PeerSettings settings) =>
        CretoConfiguration.IsReference(written.Origin)
        || (written.Origin == ConfigurationOrigin.Unknown
            && settings.RequestTimeout == CretoSettings.Reference.Default.RequestTimeout);
}
