using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Replication;
using CretoAkka.Pbft.Tests.Support;

namespace CretoAkka.Pbft.Tests.Clusters;

/// <summary>
/// Replicas that are far behind, of a state in several parts: three values and three results of 8 KB.
/// </summary>
public class LargeStateTests
{
    private const int BulkMessage = 16 * 1024;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    private readonly VirtualCluster _cluster = new(settings: ReplicaSettings.Default with
    {
        Window = 32, CheckpointInterval = 16, MaxBatch = 1,
    })
    {
        ValueBytes = 8_000,
    };

    [Fact]
    public void Who_is_far_behind_gets_the_state_in_messages_that_every_link_takes()
    {
        FallBehind("node-4");
        var largest = 0;
        _cluster.Lost = (_, _, message) =>
        {
            if (message is StateChunk or StateHalf)
                largest = Math.Max(largest, SizeOf(message));
            return SizeOf(message) > BulkMessage && message is StateChunk or StateHalf;
        };

        _cluster.CutOff.Clear();
        _cluster.AssertConverges();

        Assert.Contains(_cluster.Events, e => e is ReplicaOutput.StateInstalled);
        Assert.InRange(largest, 8_000, BulkMessage - 1024);
    }

    [Fact]
    public void Who_is_far_behind_catches_up_though_the_others_go_on()
    {
        FallBehind("node-4");
        _cluster.Begin(2_000);
        _cluster.CutOff.Clear();

        Assert.True(
            _cluster.Agenda.RunUntil(() => Behind("node-4") <= 4, TimeSpan.FromSeconds(3)), _cluster.Describe());
        Assert.True(_cluster.Answered < 6_000, "the others have gone on");
        _cluster["node-3"].Kill();
        Assert.True(_cluster.Perform(5, Limit), "with node-3 gone, node-4's votes are needed");
    }

    [Fact]
    public void One_of_the_first_release_catches_up_with_new_ones()
    {
        _cluster["node-4"].IsOfFirstRelease = true;
        FallBehind("node-4");
        _cluster.CutOff.Clear();
        _cluster.AssertConverges();
        Assert.Contains(_cluster.Events, e => e is ReplicaOutput.StateInstalled);
    }

    [Fact]
    public void A_new_one_catches_up_with_those_of_the_first_release_as_soon_as_one_of_them_is_new_too()
    {
        foreach (var old in new[] { "node-1", "node-2", "node-3" })
            _cluster[old].IsOfFirstRelease = true;
        FallBehind("node-4");
        _cluster.CutOff.Clear();
        _cluster.Agenda.RunFor(TimeSpan.FromSeconds(10));
        Assert.InRange(Behind("node-4"), 33, long.MaxValue);

        _cluster["node-3"].Kill();
        _cluster["node-3"].IsOfFirstRelease = false;
        _cluster["node-3"].Restart();
        AssertCatchesUp("node-4");
        _cluster.AssertConverges();
    }

    [Theory]
    [InlineData("node-1")]
    [InlineData("node-2")]
    [InlineData("node-3")]
    public void A_source_that_lies_about_halves_costs_only_a_retry_at_others(string liar)
    {
        FallBehind("node-4");
        var honest = _cluster[liar].Replica!;
        _cluster[liar].Misbehave((input, now) => [.. honest.Step(input, now).Select(Falsify)]);
        _cluster.CutOff.Clear();

        AssertCatchesUp("node-4");
        Assert.Single(_cluster.Replicas.Select(replica => replica.StateDigest()).Distinct());
        Assert.DoesNotContain(_cluster.Rejected, r => r is { Verdict: Verdict.Reject, Authenticated: true });
    }

    private void FallBehind(string name)
    {
        _cluster.CutOff.Add(name);
        Assert.True(_cluster.Perform(40, Limit));
    }

    private void AssertCatchesUp(string name) => Assert.True(
        _cluster.Agenda.RunUntil(() => Behind(name) == 0, TimeSpan.FromSeconds(3)), _cluster.Describe());

    private long Behind(string name) =>
        _cluster.Replicas.Max(replica => replica.Executed) - _cluster[name].Replica!.Executed;

    private int SizeOf(ProtocolMessage message) =>
        SignedMessage.Sign(message, _cluster.SignerOf(message.Sender)).Encoded.Length;

    private ReplicaOutput Falsify(ReplicaOutput output)
    {
        if (output is not ReplicaOutput.SendTo { Message.Message: StateHalf half } send)
            return output;
        var bytes = half.Content.Span.ToArray();
        bytes[^1] ^= 1;
        return send with
        {
            Message = SignedMessage.Sign(half with { Content = Bytes.Of(bytes) }, _cluster.SignerOf(half.Sender)),
        };
    }
}
