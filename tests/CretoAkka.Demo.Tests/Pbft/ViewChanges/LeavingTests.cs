using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Replication;
using CretoAkka.Pbft.Tests.Support;

namespace CretoAkka.Pbft.Tests.ViewChanges;

/// <summary>When a replica complains or leaves its view. It is node-3 of four, with a view timeout of 1 s.</summary>
public sealed class LeavingTests : IDisposable
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly Bench _bench = new("node-3");
    private readonly HashSet<long> _asked = [];

    public void Dispose() => _bench.Dispose();

    private List<long> Asked(TimeSpan time) => ComplaintsIn(_bench.Wait(time));

    // Leaves out the repetitions of earlier complaints.
    private List<long> ComplaintsIn(IEnumerable<ReplicaOutput> outputs) =>
    [
        .. outputs.OfType<ReplicaOutput.Broadcast>().Select(b => b.Message.Message).OfType<Complaint>()
            .Select(complaint => complaint.View).Where(_asked.Add),
    ];

    [Fact]
    public void A_backup_starts_its_timer_for_a_request_that_it_knows_of_and_that_does_not_execute()
    {
        _bench.Tick();
        _bench.Deliver(_bench.Put("a", "1"));
        Assert.Empty(Asked(0.9 * Second));
        Assert.Equal([1], Asked(0.2 * Second));
    }

    [Fact]
    public void A_backup_that_complains_alone_keeps_voting_in_its_view()
    {
        var request = _bench.Put("a", "1");
        _bench.Deliver(request);
        Assert.Equal([1], Asked(30 * Second));

        var outputs = _bench.Deliver(_bench.PrePrepare(1, request), _bench.Prepare("node-2", 1, request));

        Assert.Equal([MessageKind.Prepare, MessageKind.Commit], outputs.Broadcasts());
        Assert.Equal((0, true, Second), (_bench.Replica.View, _bench.Replica.InView, _bench.Replica.ViewTimeout));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_backup_that_has_complained_leaves_its_view_when_one_more_replica_asks(bool hasLeft)
    {
        _bench.Deliver(_bench.Put("a", "1"));
        Assert.Equal([1], Asked(2 * Second));

        var outputs = _bench.Deliver(hasLeft ? _bench.ViewChange("node-4", 1) : _bench.Complaint("node-4", 1));

        Assert.Equal(1, outputs.First<ViewChange>().View);
        Assert.Equal((1, false), (_bench.Replica.View, _bench.Replica.InView));
        Assert.DoesNotContain(MessageKind.Complaint, _bench.Wait(30 * Second).Broadcasts());
    }

    [Fact]
    public void Only_valid_complaints_of_different_replicas_count()
    {
        Assert.Empty(_bench.Deliver(_bench.Complaint("node-4", 1), _bench.Complaint("node-4", 7)));
        _bench.Refuses(_bench.Complaint("node-4", 7), RejectReason.Duplicate);
        _bench.Refuses(_bench.Forge(new Complaint("node-2", 1)), RejectReason.BadSignature, verifications: 1);
        Assert.Equal(0, _bench.Replica.View);

        Assert.Equal(1, _bench.Deliver(_bench.Complaint("node-2", 1)).First<ViewChange>().View);
        _bench.Refuses(_bench.Complaint("node-1", 1), RejectReason.StaleView);
    }

    [Fact]
    public void A_complaint_is_repeated_in_case_it_was_lost()
    {
        _bench.Deliver(_bench.Put("a", "1"));
        Assert.Equal([1], Asked(1.2 * Second));
        Assert.Contains(MessageKind.Complaint, _bench.Wait(Second).Broadcasts());
    }

    [Fact]
    public void A_request_known_only_from_a_pre_prepare_starts_the_view_timer()
    {
        _bench.Tick();
        _bench.Deliver(_bench.PrePrepare(1, _bench.Put("a", "1")));
        Assert.Equal([1], Asked(1.1 * Second));
    }

    [Fact]
    public void Without_a_request_nobody_gives_a_primary_up() => Assert.Empty(Asked(60 * Second));

    [Fact]
    public void A_request_that_executes_stops_the_timer_and_the_next_one_gets_its_own_time()
    {
        var (first, second) = (_bench.Put("a", "1"), _bench.Put("a", "2", client: "client-2"));
        _bench.Tick();
        _bench.Deliver(first, second);
        _bench.Wait(0.8 * Second);
        _bench.Deliver(
            _bench.PrePrepare(1, first), _bench.Prepare("node-2", 1, first),
            _bench.Commit("node-1", 1, first), _bench.Commit("node-2", 1, first));
        Assert.Empty(Asked(0.8 * Second));
        Assert.Equal([1], Asked(0.4 * Second));
    }

    [Fact]
    public void A_primary_that_starves_one_client_is_given_up_though_it_serves_others()
    {
        _bench.Tick();
        _bench.Deliver(_bench.Put("a", "starved"));
        for (var i = 1; i <= 3; i++)
        {
            Assert.Empty(Asked(0.3 * Second));
            var other = _bench.Put("a", "served", i, "client-2");
            _bench.Deliver(
                _bench.PrePrepare(i, other), _bench.Prepare("node-2", i, other),
                _bench.Commit("node-1", i, other), _bench.Commit("node-2", i, other));
        }

        Assert.Equal([1], Asked(0.3 * Second));
    }

    [Fact]
    public void The_next_views_timer_starts_only_once_a_quorum_has_moved_to_that_view_or_further()
    {
        _bench.Deliver(_bench.Put("a", "1"));
        Assert.Equal([1], Asked(30 * Second));

        _bench.Deliver(_bench.ViewChange("node-1", 1));
        Assert.Empty(Asked(30 * Second));
        _bench.Deliver(_bench.ViewChange("node-4", 1));
        Assert.Empty(Asked(1.9 * Second));
        Assert.Equal([2], Asked(0.2 * Second));
    }

    [Fact]
    public void The_view_timer_doubles_at_each_further_view_and_is_never_capped()
    {
        _bench.Deliver(_bench.Put("a", "1"));
        Assert.Equal([1], Asked(1.2 * Second));
        // The other replicas pass over the views in which this replica would be the primary.
        var views = Enumerable.Range(1, 16).Where(view => _bench.Group.PrimaryOf(view) != _bench.Self);
        var timeout = Second;
        foreach (var view in views)
        {
            var moves = _bench.Deliver(_bench.ViewChange("node-1", view), _bench.ViewChange("node-4", view))
                .OfType<ReplicaOutput.ViewChangeStarted>().Count();
            timeout *= Math.Pow(2, moves);
            Assert.Equal((view, timeout), (_bench.Replica.View, _bench.Replica.ViewTimeout));
            _bench.Now += timeout - (0.1 * Second);
            Assert.Empty(ComplaintsIn(_bench.Step(ReplicaInput.Tick.Instance)));
            Assert.Equal([view + 1], Asked(0.2 * Second));
        }

        Assert.Equal(Second * Math.Pow(2, 16), timeout);
    }

    [Fact]
    public void A_backup_that_waits_for_a_suspected_primary_votes_at_once_and_once_a_view()
    {
        _bench.Deliver(_bench.Put("a", "1"));
        Assert.Equal([1], Advise(0, isSuspected: true));
        Assert.Empty(Advise(0, isSuspected: true));
        Assert.Empty(Asked(30 * Second));
    }

    [Fact]
    public void Advice_against_more_primaries_in_a_row_than_may_be_faulty_is_left_to_the_timer()
    {
        _bench.Deliver(_bench.Put("a", "1"));
        Assert.Equal([1], Advise(0, isSuspected: true));
        _bench.Deliver(_bench.ViewChange("node-1", 1), _bench.ViewChange("node-4", 1));
        Assert.Empty(Advise(1, isSuspected: true));
        Assert.Empty(Asked(1.9 * Second));
        Assert.Equal([2], Asked(0.2 * Second));
    }

    [Fact]
    public void A_suspected_primary_is_given_up_when_the_next_request_comes_unless_it_is_trusted_again()
    {
        Assert.Empty(Advise(0, isSuspected: true));
        Assert.Empty(Asked(30 * Second));
        Assert.Empty(Advise(0, isSuspected: false));
        _bench.Deliver(_bench.Put("a", "1"));
        Assert.Empty(Asked(0.9 * Second));

        Assert.Empty(Advise(1, isSuspected: true));
        Assert.Equal([1], Asked(0.2 * Second));
    }

    [Fact]
    public void A_replica_that_is_late_itself_does_not_vote_on_advice()
    {
        _bench.Deliver(_bench.Put("a", "1"), _bench.Status("node-2", 1), _bench.Status("node-4", 1));
        Assert.Empty(Advise(0, isSuspected: true));
    }

    private List<long> Advise(long view, bool isSuspected) =>
        ComplaintsIn(_bench.Step(new ReplicaInput.PrimarySuspected(view, isSuspected)));

    [Theory]
    [InlineData(1, 0, 32)]
    [InlineData(5, 0, 2)] // It skipped four views, and a commit never lengthens the timer.
    [InlineData(1, 3, 4)]
    [InlineData(1, 4, 2)]
    [InlineData(1, 5, 1)]
    [InlineData(1, 9, 1)]
    public void The_view_timer_doubles_only_for_views_after_the_last_that_committed_even_if_it_missed_that(
        int firstJoined, long committedIn, int seconds)
    {
        for (var view = firstJoined; view <= 5; view++)
            _bench.Deliver(_bench.ViewChange("node-1", view), _bench.ViewChange("node-4", view));
        var request = _bench.Put("a", "1");
        var commits = Bench.Names(4).Except([_bench.Self]).Select(name => _bench.Commit(name, 1, request, committedIn));

        _bench.Deliver(_bench.Status("node-2", 1), _bench.Status("node-4", 1));
        _bench.Wait(Second);
        _bench.Deliver(_bench.Committed("node-2", new(committedIn, 1, new([request]), _bench.Vouchers(commits))));

        Assert.Equal((1, seconds * Second), (_bench.Replica.Executed, _bench.Replica.ViewTimeout));
        Assert.Equal([6], Asked((seconds + 0.1) * Second));
    }

    [Fact]
    public void The_view_timer_saturates_where_the_arithmetic_ends()
    {
        using var patient = new Bench("node-3", settings: ReplicaSettings.Default with
        {
            ViewTimeout = TimeSpan.MaxValue / 3 * 2,
        });
        patient.Deliver(patient.ViewChange("node-1", 1), patient.ViewChange("node-2", 1));
        Assert.Equal(TimeSpan.MaxValue, patient.Replica.ViewTimeout);
        patient.Deliver(patient.ViewChange("node-1", 2), patient.ViewChange("node-2", 2));
        Assert.Equal((2, TimeSpan.MaxValue), (patient.Replica.View, patient.Replica.ViewTimeout));
    }

    [Fact]
    public void A_replica_joins_the_lowest_view_among_f_plus_one_higher_view_changes()
    {
        Assert.Empty(_bench.Deliver(_bench.ViewChange("node-1", 9)).Broadcasts());
        var outputs = _bench.Deliver(_bench.ViewChange("node-4", 5));
        Assert.Equal(5, outputs.First<ViewChange>().View);
        Assert.Equal(5, _bench.Replica.View);
    }

    [Fact]
    public void Only_the_highest_view_change_of_each_sender_counts()
    {
        Assert.Empty(_bench.Deliver(_bench.ViewChange("node-1", 1), _bench.ViewChange("node-1", 2)).Broadcasts());
        _bench.Deliver(_bench.ViewChange("node-1", 1)).IsRejected(RejectReason.StaleView);
        Assert.Equal(0, _bench.Replica.View);
    }

    [Fact]
    public void A_view_change_is_sent_again_the_same_until_the_view_is_open()
    {
        _bench.Deliver(_bench.ViewChange("node-1", 1), _bench.ViewChange("node-4", 1));
        var sent = _bench.Wait(1.5 * Second).OfType<ReplicaOutput.Broadcast>()
            .Where(b => b.Kind == MessageKind.ViewChange && b.View == 1).Select(b => b.Message).ToList();
        Assert.True(sent.Count >= 2);
        Assert.Single(sent.Distinct());
    }

    [Fact]
    public void A_replica_that_is_late_does_not_blame_the_primary()
    {
        _bench.Deliver(_bench.Put("a", "1"), _bench.Status("node-1", 3), _bench.Status("node-4", 3));
        Assert.Empty(Asked(10 * Second));
    }

    [Fact]
    public void A_view_change_carries_the_proof_of_a_prepared_request()
    {
        var request = _bench.Put("a", "1");
        _bench.Deliver(_bench.PrePrepare(7, request), _bench.Prepare("node-2", 7, request));
        var change = _bench.Deliver(_bench.Complaint("node-2", 1), _bench.Complaint("node-4", 1)).First<ViewChange>();
        var proof = Assert.Single(change.Prepared);
        Assert.Equal((0, 7, request.ComputeDigest()), (proof.View, proof.Sequence, proof.Digest));
        Assert.True(Certificates.IsValid(proof, _bench.Group, _bench.Verifier));
    }

    [Fact]
    public void Two_view_changes_of_one_replica_for_one_view_are_evidence_with_both_messages()
    {
        var one = _bench.ViewChange("node-1", 1);
        var other = _bench.ViewChange("node-1", 1, _bench.Prepared(1, _bench.Put("a", "1")));
        _bench.Deliver(one);
        var rejected = _bench.Deliver(other).IsRejected(RejectReason.Equivocation);
        Assert.Equal((other, one, true), (rejected.Message, rejected.Conflicting, rejected.Authenticated));
    }

    [Theory]
    [InlineData("too few")]
    [InlineData("the primary's")]
    [InlineData("another sequence number")]
    [InlineData("beyond the window")]
    [InlineData("no checkpoint")]
    public void A_view_change_that_claims_what_it_cannot_prove_charges_its_signer(string flaw)
    {
        var request = _bench.Put("a", "1");
        var good = _bench.Prepared(1, request);
        var claim = flaw switch
        {
            "too few" => good with { Prepares = [good.Prepares[0]] },
            "the primary's" => _bench.Prepared(1, request, 0, "node-1", "node-2"),
            "another sequence number" => good with { Sequence = 2 },
            _ => _bench.Prepared(129, request),
        };
        var change = flaw == "no checkpoint"
            ? _bench.ViewChangeFrom("node-1", 1, _bench.Stable(63, default))
            : _bench.ViewChange("node-1", 1, claim);
        var rejected = _bench.Deliver(change).IsRejected(RejectReason.InvalidCertificate);
        Assert.Equal((Verdict.Reject, true), (rejected.Verdict, rejected.Authenticated));
    }
}
