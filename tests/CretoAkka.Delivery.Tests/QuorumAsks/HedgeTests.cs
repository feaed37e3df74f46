using Akka.Actor;
using CretoAkka.Quorums;

namespace CretoAkka.Delivery.Tests.QuorumAsks;

[Trait("Rule", "isolation-budget")]
public sealed class HedgeTests : QuorumGroup
{
    private static readonly AskQuorumOptions<int> Hedged = new() { Hedge = true, Counts = vote => vote == 1 };

    public HedgeTests()
    {
        StartGroup();
        Read(5);
        Asked.Clear();
    }

    [Fact]
    public void Only_the_fastest_members_are_asked()
    {
        Read(10);

        Assert.Equal(string.Concat(Enumerable.Repeat("abc", 10)), string.Concat(Asked));
    }

    [Fact]
    public void A_reply_that_does_not_count_brings_the_next_member_in()
    {
        Behaviours["b"] = Answer(0);

        Assert.Equal("acd", Quorum(Hedged, seconds: 0.009));
        Assert.DoesNotContain("e", Asked);
    }

    [Fact]
    public void A_member_that_is_late_is_replaced_loses_its_rank_and_wins_it_back()
    {
        Behaviours["b"] = AnswerAfter(800);
        Assert.Equal("acd", Quorum(Hedged));
        Read(100);
        Assert.InRange(Asked.Count(name => name == "b"), 1, 5);

        Behaviours.Clear();
        Read(150);

        Assert.Equal("abc", Quorum(Hedged));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_member_that_fails_or_refuses_at_once_loses_its_rank_and_wins_it_back(bool fails)
    {
        Behaviours["b"] = Answer(fails ? new Status.Failure(new IOException()) : 0);
        Read(3);

        Assert.Equal(Ms(6), TimesOfReads(200, every: 0.02).Max());
        Assert.InRange(Asked.Count(name => name == "b"), 4, 8);

        Behaviours.Clear();
        Read(60);
        Assert.Equal("abc", Quorum(Hedged));
    }

    [Fact]
    public void One_lost_reply_does_not_demote_a_member_that_answers_again()
    {
        Behaviours["b"] = Answer();
        Read(1);
        Behaviours.Clear();
        Read(60);

        Assert.Equal(Ms(4), TimesOfReads(600, every: 0.02).Max());
    }

    [Theory]
    [InlineData(0.1, 2000)]
    [InlineData(0.1, 950)]
    [InlineData(0.45, 2000)]
    [InlineData(0.9, 950)]
    [InlineData(1.5, 2000)]
    public void Measuring_a_slow_member_delays_no_read_although_all_answers_take_most_of_a_second(
        double every, int slow)
    {
        Array.ForEach(["a", "b", "c"], name => Behaviours[name] = AnswerAfter(800));
        Array.ForEach(["d", "e"], name => Behaviours[name] = AnswerAfter(slow));
        TimesOfReads((int)(15 / every), every);
        Asked.Clear();

        Assert.Equal(Ms(804), TimesOfReads((int)(30 / every), every).Max());
        Assert.Contains("d", Asked);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_quick_failure_does_not_make_a_slow_peer_the_best_alternative(bool isOfOtherType)
    {
        Behaviours["b"] = AnswerAfter(800);
        Read(1);
        Pass(1.5);
        _ = Begin();
        Pass(0.9);
        Behaviours["b"] = Answer(isOfOtherType ? "what?" : new Status.Failure(new IOException()));

        for (var i = 0; i < 10; i++)
            Quorum();

        Assert.Equal(["c", "b"], A.Circuits.SelectAlternatives("a", ["b", "c"]));
    }

    [Fact]
    public void The_best_alternative_is_not_a_near_peer_whose_actor_answers_slowly()
    {
        PeerId[] peers = ["b", "c", "d"];
        Behaviours["b"] = AnswerAfter(800);
        Pass(11);

        for (var i = 0; i < 20; i++, Pass(0.1))
            Array.ForEach(peers, peer => _ = A.Circuits.GetActor(peer).Ask<int>("read", Timeout.InfiniteTimeSpan));

        Assert.Equal(["c", "d", "b"], A.Circuits.SelectAlternatives("a", peers));
    }

    [Fact]
    public void A_peer_whose_actor_never_answers_is_hardly_ever_the_best_alternative()
    {
        PeerId[] peers = ["b", "c", "d"];
        Behaviours["b"] = Behaviours["c"] = AnswerAfter(20);
        Behaviours["d"] = Answer();
        Pass(11);

        for (var i = 0; i < 1000; i++, Pass(0.02))
            _ = A.Circuits.GetActor(A.Circuits.SelectAlternatives("a", peers)[0]).Ask<int>("read");

        Assert.InRange(Asked.Count(name => name == "d"), 0, 6);
    }

    // Returns the times of the reads that have ended.
    private List<TimeSpan> TimesOfReads(int count, double every)
    {
        var times = new List<TimeSpan>();
        for (var i = 0; i < count; i++, Pass(every))
        {
            var began = Network.Now;
            _ = Begin(Hedged).ContinueWith(
                _ => times.Add(Network.Now - began), default, TaskContinuationOptions.ExecuteSynchronously,
                TaskScheduler.Default);
        }
        return times;
    }

    private void Read(int times)
    {
        for (var i = 0; i < times; i++)
            Quorum(Hedged);
    }
}
