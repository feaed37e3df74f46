using System.Globalization;
using CretoAkka.Delivery.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.Logging;

public sealed class OutageLogTests : TwoNodes
{
    [Theory]
    [InlineData("", "Closed -> Open")]
    [InlineData("creto.quorum.members { a = 1, b = 1 }", "stays closed")]
    public void Each_outage_warns_at_its_beginning_and_at_its_end_with_its_length_and_its_losses(
        string hocon, string beginning)
    {
        Start($"creto.circuit-breaker.fallback.max-queue-time = 20s\n{hocon}");

        foreach (var (seconds, messages) in new[] { (100, 7), (40, 3) })
        {
            var before = A.Warnings.Count;
            Cut();
            Send(0, messages);
            Pass(seconds);
            Cut(false);
            Pass(40);

            var lines = A.Warnings.Skip(before)
                .Where(line => line.StartsWith("Circuit b", StringComparison.Ordinal))
                .ToList();
            Assert.All(lines[..^1], line => Assert.Contains(beginning, line, StringComparison.Ordinal));
            Assert.Distinct(lines);
            Assert.EndsWith($"lost meanwhile: {messages}", lines[^1], StringComparison.Ordinal);
            var length = lines[^1].Split("after ")[1].Split(' ', '.', ',')[0];
            Assert.InRange(int.Parse(length, CultureInfo.InvariantCulture), seconds - 3, seconds + 7);
        }
        Assert.Equal(A.Circuits.GetStats("b").Trips, A.EventsOf<CircuitOpened>().Count);
    }

    [Theory]
    [InlineData("crash")]
    [InlineData("byzantine")] // The peer is only suspected.
    public void The_log_says_that_a_member_has_left_and_does_not_claim_that_nothing_was_lost(string model)
    {
        Start($"creto.quorum {{ fault-model = {model}, members {{ a = 1, b = 1, c = 1 }} }}", "abc");
        Cut();
        Pass(5);
        A.Circuits.SetMembership(2, ["a", "c"]);
        A.Circuits.RemovePeer("b");
        Send(0, 1);
        Assert.StartsWith(
            "Peer 'b' has left", Assert.Single(A.EventsOf<MessageRefused>()).Reason, StringComparison.Ordinal);

        A.Circuits.SetMembership(3, ["a", "b", "c"]);
        Network.Introduce();
        Cut(false);
        Pass(40);
        Assert.EndsWith(
            "lost meanwhile: all that were sent while the peer was removed", A.Warnings[^1], StringComparison.Ordinal);

        Cut();
        Pass(5);
        Cut(false);
        Pass(40);
        Assert.EndsWith("lost meanwhile: 0", A.Warnings[^1], StringComparison.Ordinal);
    }
}
