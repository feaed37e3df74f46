using CretoAkka.Core.Circuits;
using CretoAkka.Quorums;

namespace CretoAkka.Delivery.Tests.QuorumAsks;

/// <summary>No member misses a request in silence, and no call waits for one that cannot answer.</summary>
public sealed class SkippedMemberTests : QuorumGroup
{
    [Theory]
    [InlineData("f", "it is no peer")]
    [InlineData("a", "this node has no actor")]
    public void A_write_reports_a_member_that_it_cannot_ask(string member, string reason)
    {
        StartGroup(addsSelf: false);
        A.System.Stop(A.Replica);
        var options = new AskQuorumOptions<int> { Among = ["b", "c", member] };
        Quorum(options with { Hedge = true });
        Assert.Empty(A.Warnings);

        Assert.Equal(("bc", "bc"), (Quorum(options), Quorum(options)));

        Assert.Matches($"does not reach {member}: AskQuorum skips it, because {reason}", Assert.Single(A.Warnings));
    }

    [Fact]
    public void A_broadcast_reports_a_member_without_an_address()
    {
        foreach (var name in "abcd")
            StartMember($"{name}");

        A.Circuits.Broadcast(1);
        A.Circuits.Broadcast(2);
        Pass(0.1);

        Assert.Contains("does not reach e", Assert.Single(A.Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("watermark")]
    [InlineData("version")]
    [InlineData("quarantine")]
    public void A_call_stops_waiting_for_a_dead_member_whose_answer_cannot_come_or_count(string cause)
    {
        StartGroup();
        var view = 0;
        A.Circuits.DeclareTraits<string>(
            _ => new() { SupersedeKey = "vote", Version = view, Lane = "slot", Instance = view });
        B.Kill();
        Network.PassUntil(() => State == CircuitState.Open, Seconds(5));
        for (; view < (cause == "quarantine" ? 1 : 20); view += 10)
        {
            var call = Begin(new() { Among = ["b"] });
            Pass(1);
            Assert.False(call.IsCompleted);

            if (cause == "watermark")
                A.Circuits.AdvanceWatermark("slot", view + 5);
            else if (cause == "version")
                A.Circuits.Send("b", "newer", new() { SupersedeKey = "vote", Version = view + 5 });
            else
                A.Circuits.ReportEvidence("b", EvidenceKind.Equivocation);

            Assert.Throws<NoQuorumException>(() => End(call, seconds: 2));
        }
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public void A_request_whose_Expiry_passes_is_lost_unless_it_is_hedged(bool isHedged, int lost)
    {
        StartGroup("creto.circuit-breaker.fallback.hold-while-open = on");
        A.Circuits.DeclareTraits<string>(_ => new() { Expiry = Seconds(1) });
        CutUntilOpen();

        Failure(new() { Among = ["b"], Hedge = isHedged }, seconds: 3);

        Assert.Equal(lost, A.Circuits.FindPeer("b")!.LostMessages);
        Assert.Equal(isHedged, A.Warnings.Any(line => line.Contains("hedged", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("members", 5, "", 1)]
    [InlineData("members", 3, "", 1)]
    [InlineData("Among", 5, "", 1)]
    [InlineData("group", 3, "", 1)]
    [InlineData("Among", 4, "", 0)]
    [InlineData("Among", 5, "creto.quorum.fault-model = byzantine", 0)]
    public void One_warning_comes_if_an_unset_fault_model_makes_a_difference(
        string where, int size, string hocon, int warnings)
    {
        Start(hocon, "abcde");
        PeerId[] members = [.. "abcde"[..size].Select(name => (PeerId)$"{name}")];

        for (var epoch = 1; epoch <= 2; epoch++)
        {
            if (where == "members")
                A.Circuits.SetMembership(epoch, members);
            else if (where == "group")
                A.Circuits.SetGroup("shard", members);
            else
                _ = Begin(new() { Among = members });
        }
        Pass(1);

        Assert.Equal(warnings, A.Warnings.Count(line => line.Contains("fault-model", StringComparison.Ordinal)));
    }
}
