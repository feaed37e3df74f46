using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using CretoAkka.Budget;
using CretoAkka.Configuration;
using CretoAkka.Configuration.Keys;
using CretoAkka.Core.Quorums;
using CretoAkka.Peers;
using CretoAkka.Quorums;
using CretoAkka.Sessions;

namespace CretoAkka;

/// <summary>Replaces all settings of a running node, or refuses them as a whole. Thread-safe.</summary>
internal sealed class SettingsReloads(
    ActorSystem system, SettingsSource? source, PeerTable peers, SharedBudget budget, Members members,
    ILoggingAdapter log, NodeContext node)
{
    private CretoSettings _read = peers.Settings; // The settings as last read. Protected by the lock of the members.

    /// <inheritdoc cref="PeerCircuits.UpdateSettings(CretoSettings)"/>
    public bool Update(CretoSettings settings)
    {
        ArgumentNullException.ThrowIfNull(settings);
        lock (members.Declaring)
            return Replace(ListedNode.KeepName(system, settings));
    }

    /// <inheritdoc cref="PeerCircuits.ReloadSettings"/>
    public bool Reload()
    {
        lock (members.Declaring)
        {
            // If the configuration is unchanged, keep the changes that an operator has made since it was read.
            if (source?.Read() is not { } read || read == _read)
                return false;
            var isChanged = Replace(read);
            _read = read;
            return isChanged;
        }
    }

    private bool Replace(CretoSettings settings)
    {
        settings.Validate();
        MembersCheck.Check(settings, node.Name, ConfigurationOrigin.Code);
        var changes = SettingsDifference.Between(peers.Settings, settings);
        if (changes.IsEmpty)
            return false;
        var refused = changes.Where(change => change.IsReadAtStart).Select(Refusal).ToImmutableArray();
        if (!refused.IsEmpty)
            throw new CretoConfigurationException(refused);
        members.Apply(MembershipOf(settings), settings);
        log.Warning("Settings changed: {Changes}", string.Join(", ", changes));
        return true;
    }

    private static ConfigurationProblem Refusal(SettingChange change) => ConfigurationProblem.OfValue(
        ConfigurationOrigin.Code, change.Key, change.After,
        $"{change.Before} until this node restarts, because it reads this setting only when it starts");

    // Returns the new membership to declare, or null if the membership stays the same.
    private Membership? MembershipOf(CretoSettings settings)
    {
        var (before, after) = (peers.Settings.Quorum, settings.Quorum);
        if (before with { Epoch = after.Epoch, Members = after.Members } == before
            || (before.Members.IsEmpty && after.Members.IsEmpty))
            return null;
        if (after.Members.IsEmpty)
            throw Refuse(CretoKeys.Members, "none", "members, because this node started with some");
        var membership = new Membership(
            after.Epoch, node.Name, after.Members.ToDictionary(m => m.Key.Value, m => m.Value), after.FaultModel);
        var epoch = budget.Now.Membership is { IsFromCluster: false } declared ? declared.Epoch : -1;
        if (after.Epoch <= epoch && !membership.Repeats(budget.Now.Membership))
            throw Refuse(
                "quorum.epoch",
                FormattableString.Invariant($"{after.Epoch}"),
                FormattableString.Invariant($"more than {epoch}, because the members changed"));
        return membership;
    }

    private static CretoConfigurationException Refuse(string path, string value, string expected) => new(
        ConfigurationProblem.OfValue(ConfigurationOrigin.Code, $"{CretoKeys.Root}.{path}", value, expected));
}
