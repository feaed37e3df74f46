using System.Collections.Immutable;
using Akka.Event;
using CretoAkka.Circuits;
using CretoAkka.Configuration;
using CretoAkka.Configuration.Keys;
using CretoAkka.Core.Quorums;

namespace CretoAkka;

/// <content>Settings that can change while the node runs.</content>
public sealed partial class PeerCircuits
{
    private readonly SettingsSource? _source;
    private CretoSettings _read; // The settings as last read. Protected by _declaring.

    /// <summary>Returns the settings of one circuit.</summary>
    /// <param name="peer">The name of the peer.</param>
    /// <exception cref="ArgumentException">The peer is unknown.</exception>
    public PeerSettings GetSettings(PeerId peer) => _peers.Known(peer).Peer.Settings;

    /// <summary>
    /// Changes the settings of one circuit, until its peer is removed. If any setting is invalid, nothing changes.
    /// </summary>
    /// <remarks>
    /// Running deadlines and counters are kept. The window of outcomes is cleared only if the failure-rate rule
    /// changes. A change is logged, and published as <see cref="CircuitProtocol.SettingsChanged"/>.
    /// </remarks>
    /// <param name="peer">The name of the peer.</param>
    /// <param name="settings">
    /// The new settings. Derive them from the result of <see cref="GetSettings"/> by a <c>with</c> expression.
    /// </param>
    /// <returns>Whether anything changed. Equal settings change nothing.</returns>
    /// <exception cref="ArgumentException">
    /// The peer is unknown, or the settings change its address or whether it has a session. Use
    /// <see cref="UpdatePeer"/> for the address; for the session, remove the peer and add it again.
    /// </exception>
    /// <exception cref="CretoConfigurationException">The settings are invalid.</exception>
    public bool UpdateSettings(PeerId peer, PeerSettings settings)
    {
        ArgumentNullException.ThrowIfNull(settings);
        return _peers.Updates.UpdateSettings(peer, settings);
    }

    /// <summary>
    /// Changes the default settings of all circuits, including those of peers that are added later. Peers with their
    /// own configuration section or their own settings are not affected.
    /// </summary>
    /// <remarks>Each circuit changes as in <see cref="UpdateSettings(PeerId, PeerSettings)"/>.</remarks>
    /// <param name="settings">
    /// The new settings. Derive them from <c>Settings.Default</c> by a <c>with</c> expression.
    /// </param>
    /// <returns>Whether anything changed.</returns>
    /// <exception cref="ArgumentException">
    /// The settings have an address, or change whether there is a session.
    /// </exception>
    /// <exception cref="CretoConfigurationException">The settings are invalid.</exception>
    public bool UpdateSettings(PeerSettings settings)
    {
        ArgumentNullException.ThrowIfNull(settings);
        return _peers.Updates.UpdateSettings(settings);
    }

    /// <summary>
    /// Replaces all settings of this node, including those of its peers. Peers that appear in the new settings are
    /// added. A peer that is no longer listed stays if it was added with an address in code, or if it is in use and
    /// its section had no address. Otherwise it is removed. If any change is refused, nothing changes.
    /// </summary>
    /// <remarks>
    /// <para>
    /// These settings can change while the node runs: the section <c>creto.circuit-breaker</c> except <c>fallback</c>;
    /// the section <c>creto.dashboard</c>; and <c>epoch</c>, <c>members</c>, <c>learner</c>, <c>max-open</c>,
    /// <c>margin</c> and <c>max-unknown-peers</c> of <c>creto.quorum</c>. A change of the members needs a higher epoch.
    /// </para>
    /// <para>
    /// Settings that a peer got from <see cref="UpdateSettings(PeerId, PeerSettings)"/> are kept. One log entry lists
    /// all changes.
    /// </para>
    /// </remarks>
    /// <param name="settings">The new settings.</param>
    /// <returns>Whether anything changed.</returns>
    /// <exception cref="CretoConfigurationException">
    /// The settings are invalid, or one of them can change only when the node starts.
    /// </exception>
    public bool UpdateSettings(CretoSettings settings)
    {
        ArgumentNullException.ThrowIfNull(settings);
        lock (_declaring)
            return Replace(ListedNode.KeepName(_system, settings));
    }

    /// <summary>
    /// Reads the configuration of this node again, and applies what has changed in it as
    /// <see cref="UpdateSettings(CretoSettings)"/> does. Only the values from <see cref="ConfigurationLayers"/> can
    /// change, because an actor system keeps the configuration that it was started with.
    /// </summary>
    /// <returns>Whether anything changed.</returns>
    /// <exception cref="CretoConfigurationException">
    /// The configuration is invalid, or it changes a setting that is read only when the node starts. The current
    /// settings are kept.
    /// </exception>
    public bool ReloadSettings()
    {
        lock (_declaring)
        {
            // If the configuration is unchanged, keep the changes that an operator has made since it was read.
            if (_source?.Read() is not { } read || read == _read)
                return false;
            var isChanged = Replace(read);
            _read = read;
            return isChanged;
        }
    }

    private bool Replace(CretoSettings settings)
    {
        settings.Validate();
        MembersCheck.Check(settings, Self.Value, ConfigurationOrigin.Code);
        var changes = SettingsDifference.Between(Settings, settings);
        if (changes.IsEmpty)
            return false;
        var refused = changes.Where(change => change.IsReadAtStart).Select(Refusal).ToImmutableArray();
        if (!refused.IsEmpty)
            throw new CretoConfigurationException(refused);
        Apply(MembershipOf(settings), settings);
        _log.Warning("Settings changed: {Changes}", string.Join(", ", changes));
        return true;
    }

    private static ConfigurationProblem Refusal(SettingChange change) => ConfigurationProblem.OfValue(
        ConfigurationOrigin.Code, change.Key, change.After,
        $"{change.Before} until this node restarts, because it reads this setting only when it starts");

    // Returns the new membership to declare, or null if the membership stays the same.
    private Membership? MembershipOf(CretoSettings settings)
    {
        var (before, after) = (Settings.Quorum, settings.Quorum);
        if (before with { Epoch = after.Epoch, Members = after.Members } == before
            || (before.Members.IsEmpty && after.Members.IsEmpty))
            return null;
        if (after.Members.IsEmpty)
            throw Refuse(CretoKeys.Members, "none", "members, because this node started with some");
        var membership = new Membership(
            after.Epoch, _node.Name, after.Members.ToDictionary(m => m.Key.Value, m => m.Value), after.FaultModel);
        var epoch = _budget.Now.Membership is { IsFromCluster: false } declared ? declared.Epoch : -1;
        if (after.Epoch <= epoch && !membership.Repeats(_budget.Now.Membership))
            throw Refuse(
                "quorum.epoch",
                FormattableString.Invariant($"{after.Epoch}"),
                FormattableString.Invariant($"more than {epoch}, because the members changed"));
        return membership;
    }

    private static CretoConfigurationException Refuse(string path, string value, string expected) => new(
        ConfigurationProblem.OfValue(ConfigurationOrigin.Code, $"{CretoKeys.Root}.{path}", value, expected));
}
