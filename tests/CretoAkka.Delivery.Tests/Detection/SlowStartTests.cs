using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Detection;

[Trait("Rule", "failure-detection")]
public sealed class SlowStartTests : TwoNodes
{
    [Fact]
    public void After_each_slow_start_of_a_peer_its_hang_is_noticed_within_about_a_second()
    {
        Network.Start("a");
        for (var start = 0; start < 2; start++)
        {
            Network.Start("b").IsPaused = true;
            Network.Introduce();
            Pass(start == 0 ? 1.25 : 0);
            B.IsPaused = false;
            Network.PassUntil(() => Stats.IsEstablished && State == CircuitState.Closed, Seconds(5));
            B.IsPaused = true;
            Pass(start == 0 ? 1.25 : 0.7, Vote);
            B.IsPaused = false;
            Pass(5, Vote);

            B.IsPaused = true;
            Network.PassUntil(() => State == CircuitState.Open, Seconds(1.2), Vote);
            B.Kill();
        }
    }

    private void Vote() => A.Circuits.Send("b", "vote");
}
