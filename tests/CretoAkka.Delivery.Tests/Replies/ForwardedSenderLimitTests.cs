using Akka.Actor;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Replies;

[Trait("Category", "CpuBound")]
public sealed class ForwardedSenderLimitTests : TwoNodes
{
    private const int Limit = 16_384;

    [Theory]
    [InlineData(0, 0)]
    [InlineData(5, 1)]
    [Trait("Category", "Long")]
    public void A_node_that_forwards_for_too_many_senders_warns_once_of_the_replies_that_it_drops(
        int excess, int warnings)
    {
        Network.Start("a");
        Network.Start("b", replica: node => Forwarder.To(node.Circuits.GetActor("c")));
        var asked = Network.Start("c").Received;
        Network.Introduce();
        Pass(3);
        var answers = Enumerable.Range(0, Limit + excess)
            .Select(i => A.Circuits.GetActor("b").Ask<string>(i, Timeout.InfiniteTimeSpan)).ToList();
        Pass(5);
        Assert.Empty(B.Warnings);

        foreach (var sender in asked.Senders)
            sender.Tell("answer");
        Pass(5);

        Assert.Equal(Limit, answers.Count(answer => answer.IsCompletedSuccessfully));
        Assert.Equal(
            warnings, B.Warnings.Count(line => line.Contains("latest 16384 senders", StringComparison.Ordinal)));
    }
}
