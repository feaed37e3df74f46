using Akka.Event;
using CretoAkka.Budget;
using CretoAkka.Circuits;
using CretoAkka.Configuration;
using CretoAkka.Configuration.Keys;
using CretoAkka.Core.Quorums;
using CretoAkka.Peers;
using CretoAkka.Sessions;
using static CretoAkka.Quorums.QuorumProtocol;

namespace CretoAkka.Quorums;

/// <summary>Declares the members, takes evidence against them, and says who is reached. Thread-safe.</summary>
internal sealed class Members(
    PeerTable peers, SettingsUpdates updates, SharedBudget budget, GroupTable groups, QuorumWatch watch,
    NodeContext node, FaultModelAdvice faultModel, ILoggingAdapter log)
{
    /// <summary>Held while members or settings change, so that epochs are declared and published in order.</summary>
    public Lock Declaring { get; } = new();

    /// <summary>Whether this node has groups or declared members, and misses so many that it is not ready.</summary>
    public bool MissesTooManyMembers => groups.Summarize() is { } summary
        ? !summary.HasAnyQuorum
        : budget.Now is { Membership: { } members } state
            && (budget.Reached(members) < members.Rule.Quorum
                || state.Used > members.Rule.Faulty
                || state.IsLocalIsolationSuspected);

    /// <inheritdoc cref="QuorumWatch.SeemsCutOff"/>
    public bool SeemsCutOff =>
        budget.Now.Membership is { } members && watch.SeemsCutOff(members, peers.Settings.Session.KeepAlive);

    /// <summary>Declares the members of an epoch.</summary>
    public void Declare(long epoch, IReadOnlyDictionary<PeerId, long> weights)
    {
        ArgumentNullException.ThrowIfNull(weights);
        var membership = new Membership(
            epoch, node.Name, weights.ToDictionary(w => w.Key.Value, w => w.Value), peers.Settings.Quorum.FaultModel);
        lock (Declaring)
            Apply(membership);
    }

    /// <summary>
    /// Begins an epoch with the nodes of a cluster. Returns null if the application has declared members.
    /// </summary>
    public long? SetMembersOfCluster(IEnumerable<PeerId> members)
    {
        lock (Declaring)
        {
            if (budget.Now.Membership is { IsFromCluster: false })
                return null;
            var epoch = (budget.Now.Membership?.Epoch ?? 0) + 1;
            var weights = members.ToDictionary(member => member.Value, _ => 1L);
            Apply(new(epoch, node.Name, weights, peers.Settings.Quorum.FaultModel) { IsFromCluster = true });
            return epoch;
        }
    }

    /// <summary>Returns whether the application, and not a cluster, has made a peer a member.</summary>
    public bool IsDeclaredMember(PeerId peer) =>
        budget.Now.Membership is { IsFromCluster: false } && peers.IsMember(peer);

    /// <summary>Changes the members and the settings at once. The caller holds <see cref="Declaring"/>.</summary>
    public void Apply(Membership? membership, CretoSettings? settings = null)
    {
        var before = budget.Now.Membership;
        var next = membership?.Repeats(before) == false ? membership : null;
        using (peers.HoldStill())
        {
            if (next is not null)
            {
                peers.OnEpochEnding();
                budget.Declare(next);
            }
            if (settings is not null)
                updates.ReplaceSettings(settings);
        }
        if (next is not null)
            Announce(next, before);
    }

    /// <inheritdoc cref="PeerCircuits.GetQuorum"/>
    public QuorumStats Stats()
    {
        IsolationBudget state;
        using (peers.HoldStill())
            state = budget.Now;
        return StatsOf(state);
    }

    /// <summary>Like <see cref="Stats"/>, without waiting for a thread that changes the peers.</summary>
    public QuorumStats StatsOf(IsolationBudget state) => new(
        state.Membership,
        state.Used,
        state.Limit,
        [.. state.Holders.OrderBy(h => h.Peer, StringComparer.Ordinal)],
        [
            .. peers.Gates.Where(g => g.Circuit.IsSuspected).Select(g => g.Peer.Id)
                .OrderBy(p => p.Value, StringComparer.Ordinal),
        ],
        [.. budget.Charges.Peers.Select(peer => (PeerId)peer)],
        state.IsLocalIsolationSuspected,
        budget.Refusals,
        budget.Evictions)
    {
        Reached = state.Membership is { } members ? budget.Reached(members) : null,
        Missing = state.Membership is null ? [] : watch.Missing(state.Membership),
    };

    /// <inheritdoc cref="PeerCircuits.ReportEvidence"/>
    public CommandReply ReportEvidence(PeerId peer, EvidenceKind kind, object? proof)
    {
        var gate = peers.GetOrAdd(peer, PeerUse.Report);
        gate.Increment(kind);
        var faulty = budget.RecordEvidence(peer.Value);
        var reply = gate.Quarantine().ToCommandReply();
        node.Publish(new EvidenceReported(peer, kind, proof, reply == CommandReply.Done));
        if (faulty is not null && budget.Now.Membership is { } members)
            RaiseAlarmIfTooManyFaulty(faulty, members);
        return reply;
    }

    /// <inheritdoc cref="GroupTable.Set"/>
    public void SetGroup(string name, string[] members)
    {
        groups.Set(name, members);
        var total = members.Aggregate(Int128.Zero, (sum, one) => sum + MemberNames.WeightOf(one, peers.Membership));
        faultModel.Check(QuorumRule.Of(peers.Settings.Quorum.FaultModel, total));
    }

    private void Announce(Membership membership, Membership? before)
    {
        if (membership.IsLearner && before is not { IsLearner: true } && !peers.Settings.Quorum.Learner)
            log.Warning(
                "This node, {Self}, is not among the members of epoch {Epoch}, so it is a learner and does not count "
                + "towards the quorum. If it votes, include it in SetMembership",
                node.Name, membership.Epoch);
        if (WarningAbout(membership) is { } warning && warning != WarningAbout(before))
        {
            log.Warning("{Warning}", warning);
            faultModel.Settle();
        }
        if (!membership.IsFromCluster) // A cluster may have no quorum of its own.
            faultModel.Check(membership.Rule);
        node.Publish(new MembershipChanged(membership));
        var state = budget.Now;
        if (state.Excess > 0)
            node.Publish(new BudgetExceeded(state.Used, state.Limit!.Value));
        RaiseAlarmIfTooManyFaulty(budget.Charges, membership);
    }

    private static string? WarningAbout(Membership? members) =>
        members is null ? null : NoFaultTolerated.Explain(members.Model, [.. members.Weights.Values]);

    private void RaiseAlarmIfTooManyFaulty(Charges faulty, Membership members)
    {
        if (faulty.ExceedFaults(members))
            node.Publish(new SafetyAlarm([.. faulty.Peers.Select(p => (PeerId)p)], members.Rule.Faulty));
    }
}
