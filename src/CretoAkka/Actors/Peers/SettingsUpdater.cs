using System.Collections.Immutable;
using Akka.Event;
using CretoAkka.Configuration;
using CretoAkka.Configuration.Keys;
using CretoAkka.Gates;

namespace CretoAkka.Peers;

/// <summary>Applies changed settings, from code or from a reload, to the peers of this node. Thread-safe.</summary>
internal sealed class SettingsUpdater(PeerTable peers, ILoggingAdapter log)
{
    private int _hasWarnedOfTimeout;

    private CretoSettings Current => peers.Settings;

    /// <inheritdoc cref="PeerCircuits.UpdateSettings(PeerId, PeerSettings)"/>
    public bool Update(PeerId peer, PeerSettings settings)
    {
        lock (peers.Changing)
        {
            var gate = peers.Known(peer);
            var now = gate.Peer.Settings;
            if (settings.Address != now.Address || settings.Session != now.Session)
                throw new ArgumentException(
                    $"These settings change the address or the session of '{peer}'. Remove the peer, and add it again.",
                    nameof(settings));
            (Current with { Peers = ImmutableDictionary<PeerId, PeerSettings>.Empty.Add(peer, settings) }).Validate();
            WarnOfUnusedTimeout(now, settings);
            peers.Pin(peer); // A peer with settings of its own is never evicted.
            if (!peers.Apply(gate, settings))
                return false;
            gate.Peer.HasOwnSettings = true;
            return true;
        }
    }

    /// <inheritdoc cref="PeerCircuits.UpdateSettings(PeerSettings)"/>
    public bool Update(PeerSettings settings)
    {
        lock (peers.Changing)
        {
            var before = Current.Default;
            if (settings.Address is not null || settings.Session != before.Session)
                throw new ArgumentException(
                    "The settings for all peers must not have an address, and must not change session.",
                    nameof(settings));
            peers.UseSettings((Current with { Default = settings }).Validate());
            WarnOfUnusedTimeout(before, settings);
            var followers = peers.Gates
                .Where(gate => !gate.Peer.HasOwnSettings && !Current.Peers.ContainsKey(gate.Peer.Id))
                .ToList();
            if (settings != before)
                log.Warning(
                    "Settings of all circuits changed: {Changes}. Peers that keep their own, from a file or from "
                    + "code: {Count}. Change those with UpdateSettings(peer, settings)",
                    SettingsDifference.Describe(before, settings), peers.Names.Count - followers.Count);
            foreach (var gate in followers)
            {
                var own = gate.Peer.Settings;
                peers.Apply(gate, settings with { Address = own.Address, Session = own.Session }, isOneOfMany: true);
            }
            return settings != before;
        }
    }

    /// <summary>
    /// Replaces the settings of the node. Adds the peers that are new in the settings, and removes the peers that are
    /// no longer listed. A peer that the application added before the settings listed it is not removed.
    /// </summary>
    /// <param name="settings">
    /// The new settings, already validated. They may differ from the current settings only in values that can change at
    /// run time.
    /// </param>
    public void Replace(CretoSettings settings)
    {
        lock (peers.Changing)
        {
            var before = Current;
            peers.UseSettings(settings);
            foreach (var peer in settings.Peers.Keys.Except(before.Peers.Keys))
            {
                if (!peers.IsAddedOnFirstUse(peer))
                    peers.Find(peer)?.Peer.WasAddedInCode = true;
            }
            foreach (var peer in before.SortedPeers.Where(peer => !settings.Peers.ContainsKey(peer)))
            {
                if (peers.Find(peer) is { Peer.WasAddedInCode: false })
                    peers.Remove(peer);
            }
            foreach (var gate in peers.Gates)
                ApplyNodeSettings(gate, before);
            WarnOfSkippedPeers(before);
            peers.AddConfigured();
        }
    }

    /// <summary>Warns, once for the node, if code has changed a request timeout that calls ignore.</summary>
    public void WarnOfUnusedTimeout(CretoSettings before, CretoSettings after)
    {
        WarnOfUnusedTimeout(before.Default, after.Default);
        foreach (var peer in after.SortedPeers)
            WarnOfUnusedTimeout(before.For(peer), after.For(peer));
    }

    private void WarnOfUnusedTimeout(PeerSettings before, PeerSettings after)
    {
        if (after.RequestTimeout != before.RequestTimeout && UnusedTimeouts.IsUnused(after)
            && Interlocked.Exchange(ref _hasWarnedOfTimeout, 1) == 0)
            log.Warning(
                "RequestTimeout = {Timeout} does not apply to calls, because the adaptive timeout replaces it. Set "
                + "CallTimeout for a fixed timeout, or adaptive-timeout.shortens-calls = off for a minimum",
                after.RequestTimeout);
    }

    private void ApplyNodeSettings(CircuitGate gate, CretoSettings before)
    {
        var (now, next) = (gate.Peer.Settings, peers.SettingsOf(gate.Peer.Id));
        var isMoved = next.Address is not null && next.Address != before.For(gate.Peer.Id).Address;
        if (isMoved && gate.Peer.OwnTransport is not null)
        {
            log.Warning(
                "The new address of {Peer} is ignored, because the application has connected it. Remove the peer first",
                gate.Peer.Id);
            isMoved = false;
        }
        if (isMoved)
            peers.Move(gate, next.Address!);
        if (gate.Peer.HasOwnSettings)
            return;
        next = next with { Address = isMoved ? next.Address : now.Address, Session = now.Session };
        peers.Apply(gate, next, isOneOfMany: true);
    }

    private void WarnOfSkippedPeers(CretoSettings before)
    {
        var skipped = peers.Gates.Where(gate => gate.Peer.HasOwnSettings).Select(gate => gate.Peer.Id)
            .Where(peer => before.For(peer) with { Address = null } != Current.For(peer) with { Address = null })
            .ToList();
        if (skipped is [var first, ..])
            log.Warning(
                "The changed settings do not apply to {Count} of the peers, such as {Peer}, which got their own in "
                + "code. Change those with UpdateSettings(peer, settings)",
                skipped.Count, first);
    }
}
