using Akka.Event;
using CretoAkka.Configuration;
using CretoAkka.Core;

namespace CretoAkka.Calls;

/// <summary>
/// Warns of settings that name an HTTP peer with its default port or with capitals. The handler's name for that peer
/// has neither, so the settings do not apply. Thread-safe.
/// </summary>
internal sealed class MisnamedHosts(ILoggingAdapter log)
{
    private readonly Once _once = new();
    private volatile Suspects? _suspects;

    /// <summary>Checks a request that goes through the circuit of <paramref name="peer"/>.</summary>
    public void Check(CretoSettings settings, PeerId peer, Uri uri)
    {
        if (_suspects is not { } suspects || !ReferenceEquals(suspects.Settings, settings))
            _suspects = suspects = new(settings);
        if (suspects.Names.Count == 0 || peer.Value != uri.Authority)
            return;
        var withPort = FormattableString.Invariant($"{uri.Host}:{uri.Port}");
        foreach (var written in suspects.Names[withPort].Union(suspects.Names[peer.Value]))
        {
            if (written != peer && _once.IsFirst(written))
                log.Warning(
                    "The settings name {Written}, but requests to that host use the circuit {Peer}, so those settings "
                    + "do not apply. Write that name instead: it has no capitals and no default port",
                    written, peer);
        }
    }

    // Most settings have no such name, so that a request needs no look-up.
    private sealed class Suspects(CretoSettings settings)
    {
        public CretoSettings Settings => settings;

        public ILookup<string, PeerId> Names { get; } = settings.Peers.Keys.Union(settings.Quorum.Members.Keys)
            .Where(static name => name.Value is [.., ':', '8', '0'] or [.., ':', '4', '4', '3']
                || name.Value.Any(char.IsUpper))
            .ToLookup(static name => name.Value, StringComparer.OrdinalIgnoreCase);
    }
}
