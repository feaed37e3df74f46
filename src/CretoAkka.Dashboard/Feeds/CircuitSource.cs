using CretoAkka.Configuration;
using CretoAkka.Dashboard.Json;

namespace CretoAkka.Dashboard.Feeds;

/// <summary>
/// Finds the circuits to show, even after the node has restarted, and holds their timeline. Thread-safe.
/// </summary>
/// <param name="options">The options that the host has set.</param>
/// <param name="circuits">Returns the circuits, or null while the node is down.</param>
/// <param name="timeline">The timeline of the circuits.</param>
/// <param name="watch">Subscribes to the events of the circuits.</param>
internal sealed class CircuitSource(
    CircuitDashboardOptions options, Func<PeerCircuits?> circuits, Timeline timeline, SystemWatch watch)
{
    private volatile PeerCircuits? _last;

    /// <summary>The timeline of the circuits.</summary>
    public Timeline Timeline => timeline;

    /// <summary>The name of the node.</summary>
    public string Node => Find()?.Self.Value ?? options.Node ?? _last?.Self.Value ?? "";

    /// <summary>The settings of the page: those in the host's options, or else those of the circuits.</summary>
    public DashboardSettings Settings =>
        options.Settings ?? (Find() ?? _last)?.Settings.Dashboard ?? DashboardSettings.ReadOnly;

    /// <summary>
    /// The additional commands of the application. Null if there are no such commands or control is not allowed.
    /// </summary>
    public DashboardPanel? Panel => Settings.AllowControl ? options.Panel : null;

    /// <summary>
    /// The instance name of the circuits, which is remembered while the node is down. Empty for the unnamed instance.
    /// </summary>
    public string Instance => _last?.Instance ?? "";

    /// <summary>Returns the circuits and subscribes to their events. Returns null while the node is down.</summary>
    public PeerCircuits? Find()
    {
        if (circuits() is not { } now || now.ActorSystem.WhenTerminated.IsCompleted)
            return null;
        watch.Subscribe(now.ActorSystem);
        return _last = now;
    }

    /// <summary>Brings the host's readiness up to date for a new reader.</summary>
    public Task RefreshAsync() => options.Readiness?.RefreshAsync() ?? Task.CompletedTask;

    /// <summary>Reads the current state of the node.</summary>
    public NodeJson Read()
    {
        var runbook = Settings.Runbook;
        if (Find() is not { } found)
            return new NodeJson(Node, Instance, [], Running: false, Timeline.Now, Quorum: null, [])
            {
                Headline = $"{Node} is down.",
                Runbook = runbook,
                Page = options.PagePath,
            };
        var (peers, quorum, groups) = (found.GetPeers(), found.GetQuorum(), found.Parts.Groups.Summarize());
        var alert = groups is null ? QuorumJson.AlertOf(quorum, peers.Any(peer => peer.Stats.IsSuspected)) : null;
        var areTooManyFaulty = quorum.WeightOf(quorum.Charged) > quorum.Membership?.Rule.Faulty;
        return new NodeJson(
            found.Self.Value,
            found.Instance,
            [.. PeerCircuits.FindAll(found.ActorSystem).Select(one => one.Instance)],
            Running: true,
            Timeline.Now,
            quorum.Membership is { } members ? new(found.Self, quorum, members, alert, runbook) : null,
            [.. peers.Select(Read)])
        {
            Headline = Explanations.Headline(found.Self.Value, quorum, groups, peers),
            Groups = GroupsJson.Of(groups),
            SeemsCutOff = !quorum.IsQuorumReached && found.Parts.Members.SeemsCutOff,
            NotReady = options.Readiness?.FindFault(),
            Runbook = runbook,
            Page = options.PagePath,
        };

        CircuitJson Read(PeerReport peer)
        {
            var (isCharged, fault) = (quorum.Charged.Contains(peer.Peer), Timeline.EvidenceAgainst(peer.Peer));
            var (recent, evidence) = (Timeline.Recent.Of(peer), isCharged ? Explanations.Of(fault) : null);
            var isUnsafe = areTooManyFaulty && isCharged && quorum.WeightOf([peer.Peer]) > 0;
            return new(peer, quorum.Membership)
            {
                Evidence = isCharged ? fault?.ToString() ?? "Reported" : null,
                Trouble = Troubles.Of(peer, evidence, isUnsafe, recent, Timeline, runbook),
                Lately = recent,
            };
        }
    }
}
