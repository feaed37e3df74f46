using Akka.Event;
using CretoAkka.Configuration;
using CretoAkka.Configuration.Keys;

namespace CretoAkka.Peers;

/// <summary>Logs the changes of settings that do not reach every peer. Thread-safe.</summary>
internal sealed class SettingsWarnings(ILoggingAdapter log)
{
    /// <summary>Lists a change of the settings for all peers, and says how many peers it does not reach.</summary>
    public void OfChangeForAll(PeerSettings before, PeerSettings after, int keepingTheirOwn) => log.Warning(
        "Settings of all circuits changed: {Changes}. Peers that keep their own, from a file or from "
        + "code: {Count}. Change those with UpdateSettings(peer, settings)",
        SettingsDifference.Describe(before, after), keepingTheirOwn);

    /// <summary>Warns if a change would have applied to peers that got their own settings in code.</summary>
    public void OfSkippedPeers(CretoSettings before, CretoSettings after, IEnumerable<PeerId> withOwnSettings)
    {
        var skipped = withOwnSettings
            .Where(peer => before.For(peer) with { Address = null } != after.For(peer) with { Address = null })
            .ToList();
        if (skipped is [var first, ..])
            log.Warning(
                "The changed settings do not apply to {Count} of the peers, such as {Peer}, which got their own in "
                + "code. Change those with UpdateSettings(peer, settings)",
                skipped.Count, first);
    }
}
