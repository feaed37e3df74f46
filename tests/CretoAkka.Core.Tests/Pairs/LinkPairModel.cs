using CretoAkka.Core.Queues;

namespace CretoAkka.Core.Tests.Pairs;

/// <summary>
/// Both ends of the current wire version under random traffic and faults, checked against <see cref="DeliveryModel"/>.
/// </summary>
[Trait("Rule", "resending")]
public sealed class LinkPairModel
{
    private const Hardships Network = Hardships.Loss | Hardships.Disorder | Hardships.Outages;
    private const Hardships Target = Hardships.Deferrals | Hardships.Pauses;
    private const int Seeds = 100;

    [Theory]
    [InlineData(Hardships.None)]
    [InlineData(Hardships.Confirmations | Hardships.Replies)]
    public void A_healthy_pair_delivers_each_class_in_order_without_a_failure_or_a_retransmission(
        Hardships hardships) =>
        ForEachSeed(hardships, pair =>
        {
            AssertEverythingArrivedOnceInOrder(pair);
            Assert.Equal(0, pair.Retransmissions);
            Assert.DoesNotMatch("loss|lost|silence|late|the circuit is", pair.ReadTrace());
        });

    [Theory]
    [InlineData(Network)]
    [InlineData(Target)]
    [InlineData(Network | Target | Hardships.Confirmations)]
    public void After_any_faults_every_message_has_arrived_exactly_once_and_in_order(Hardships hardships) =>
        ForEachSeed(hardships, AssertEverythingArrivedOnceInOrder);

    [Theory]
    [InlineData(Network | Hardships.GivingUp)]
    [InlineData(Network | Hardships.Restarts)]
    [InlineData(Target | Hardships.Replies)]
    [InlineData(Target | Hardships.Replies | Hardships.Confirmations | Hardships.Loss)]
    [InlineData(Hardships.All & ~Hardships.Confirmations)]
    [InlineData(Hardships.All)]
    public void Every_message_ends_once_for_a_reason_and_a_session_neither_repeats_nor_reorders(Hardships hardships) =>
        ForEachSeed(hardships, pair => Assert.Empty(pair.Model.Unfinished));

    [Fact]
    public void The_scenarios_reach_each_kind_of_trouble()
    {
        List<string> unseen =
        [
            "Expired", "Superseded", "Exhausted", "had no target", "NoTarget", "NoRoom",
            "another process", "bulk lost", "HalfOpen"
        ];
        for (var seed = 1; seed <= Seeds && unseen.Count > 0; seed++)
        {
            var trace = new PairScenario(Hardships.All, seed).Run().ReadTrace();
            unseen.RemoveAll(trouble => trace.Contains(trouble, StringComparison.Ordinal));
        }
        Assert.Empty(unseen);
    }

    private static void AssertEverythingArrivedOnceInOrder(LinkPair pair)
    {
        foreach (var of in Enum.GetValues<MessageClass>())
            Assert.Equal(
                pair.Model.Accepted(of),
                pair.Receiver.Delivered.Where(message => pair.Receiver.Messages[message].Class == of));
    }

    private static void ForEachSeed(Hardships hardships, Action<LinkPair> check)
    {
        for (var seed = 1; seed <= RandomRuns.Of(Seeds); seed++)
        {
            var failure = Record.Exception(() =>
            {
                var pair = new PairScenario(hardships, seed).Run();
                check(pair);
                Assert.True(pair.IsAtRest, "the pair does not come to rest");
            });
            if (failure is not null)
                Assert.Fail($"Seed {seed}: {failure}");
        }
    }
}
