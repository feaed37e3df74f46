using CretoAkka.Configuration;
using CretoAkka.Gates;

namespace CretoAkka.Peers;

/// <summary>Changes the settings of one peer, of all peers, or of the whole node. Thread-safe.</summary>
/// <param name="peers">The peers of this node.</param>
/// <param name="warnings">Logs the changes that do not reach every peer.</param>
/// <param name="log">Logs the addresses that are ignored.</param>
internal sealed class SettingsUpdates(PeerTable peers, SettingsWarnings warnings, PeerLog log)
{
    /// <inheritdoc cref="PeerCircuits.UpdateSettings(PeerId, PeerSettings)"/>
    public bool UpdateSettings(PeerId peer, PeerSettings settings)
    {
        using (peers.HoldStill())
        {
            var gate = peers.Known(peer);
            var now = gate.Peer.Settings;
            if (settings.Address != now.Address || settings.Session != now.Session)
                throw new ArgumentException(
                    $"These settings change the address or the session of '{peer}'. Remove the peer, and add it again.",
                    nameof(settings));
            (peers.Settings with { Peers = peers.Settings.Peers.Clear().Add(peer, settings) }).Validate();
            if (!peers.ApplySettings(gate, settings, isOneOfMany: false))
                return false;
            peers.ChangeRole(gate, static role => role with { HasOwnSettings = true });
            return true;
        }
    }

    /// <inheritdoc cref="PeerCircuits.UpdateSettings(PeerSettings)"/>
    public bool UpdateSettings(PeerSettings settings)
    {
        using (peers.HoldStill())
        {
            var before = peers.Settings.Default;
            if (settings.Address is not null || settings.Session != before.Session)
                throw new ArgumentException(
                    "The settings for all peers must not have an address, and must not change session.",
                    nameof(settings));
            peers.UseSettings((peers.Settings with { Default = settings }).Validate());
            var followers = peers.Gates
                .Where(gate => !HasOwnSettings(gate) && !peers.Settings.Peers.ContainsKey(gate.Peer.Id))
                .ToList();
            if (settings != before)
                warnings.OfChangeForAll(before, settings, keepingTheirOwn: peers.Count - followers.Count);
            foreach (var gate in followers)
            {
                var own = gate.Peer.Settings;
                var next = settings with { Address = own.Address, Session = own.Session };
                peers.ApplySettings(gate, next, isOneOfMany: true);
            }
            return settings != before;
        }
    }

    /// <summary>
    /// Replaces the settings of the node, and changes its peers as <see cref="ReloadPlan"/> decides.
    /// </summary>
    /// <param name="settings">
    /// The new settings, already validated. They may differ from the current settings only in values that can change at
    /// run time.
    /// </param>
    public void ReplaceSettings(CretoSettings settings)
    {
        using (peers.HoldStill())
        {
            var before = peers.Configured;
            peers.UseSettings(settings);
            foreach (var change in ReloadPlan.For(before, peers.Configured, [.. peers.Gates.Select(Describe)]))
                Apply(change);
            var skipped = peers.Gates.Where(HasOwnSettings).Select(gate => gate.Peer.Id);
            warnings.OfSkippedPeers(before.Settings, settings, skipped);
        }
    }

    private static PresentPeer Describe(CircuitGate gate) =>
        new(gate.Peer.Id, gate.Peer.Settings, gate.Peer.Role) { HasOwnTransport = gate.Peer.OwnTransport is not null };

    private void Apply(PeerChange change)
    {
        switch (change)
        {
            case PeerChange.Release:
                peers.Release(peers.Known(change.Peer));
                break;
            case PeerChange.Remove:
                peers.Remove(change.Peer);
                break;
            case PeerChange.Move move:
                peers.Move(peers.Known(change.Peer), move.Address);
                break;
            case PeerChange.IgnoreAddress:
                log.OnAddressIgnored(change.Peer);
                break;
            case PeerChange.Apply apply:
                peers.ApplySettings(peers.Known(change.Peer), apply.Settings, isOneOfMany: true);
                break;
            case PeerChange.Add:
                peers.AddListed(change.Peer);
                break;
        }
    }

    private static bool HasOwnSettings(CircuitGate gate) => gate.Peer.Role.HasOwnSettings;
}
