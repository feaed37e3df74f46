using CretoAkka.Tests.Support.Virtual;

namespace CretoAkka.Tests.Authentication;

[Trait("Rule", "authentication")]
public sealed class QuietRestartTests
{
    [Theory]
    [InlineData(false, 0)]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    [InlineData(true, 1)]
    public void Restarts_under_load_are_not_taken_for_a_forgery(bool isKilled, int secondsAway)
    {
        using var network = new VirtualNetwork { Seed = 1, Authenticators = name => AuthenticNetworkTest.Of(name) };
        List<VirtualNode> processes = [network.Start("a"), network.Start("b")];
        network.Introduce();

        foreach (var latency in (int[])[5, 20, 60])
        {
            network.Wire("a", "b").Latency = network.Wire("b", "a").Latency = TimeSpan.FromMilliseconds(latency);
            Send(seconds: 2);
            if (isKilled)
                processes[^1].Kill();
            processes[^1].Dispose();
            Send(secondsAway);
            processes.Add(network.Start("b"));
            network.Introduce();
            network.PassUntil(() => processes[^1].Received.Messages.Count > 0, TimeSpan.FromMinutes(1), Broadcast);
        }
        Send(seconds: 2);

        Assert.All(processes, node => Assert.Equal(0, node.Circuits.UnauthenticatedMessages));
        Assert.DoesNotContain(
            processes.SelectMany(node => node.Warnings), line => line.Contains("signature", StringComparison.Ordinal));

        void Send(int seconds) => network.Pass(TimeSpan.FromSeconds(seconds), Broadcast);

        void Broadcast()
        {
            foreach (var node in processes.Where(node => !node.IsDead))
                node.Circuits.Broadcast(1);
        }
    }
}
