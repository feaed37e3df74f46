using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Together;

/// <summary>Node a sets the health check of the service b again and again.</summary>
[Trait("Rule", "health-checks")]
public sealed class RepeatedHealthCheckTests : CallingNode
{
    [Fact]
    public void The_checks_keep_their_schedule_and_run_the_latest_function()
    {
        Start(nodes: "a");
        var runs = new List<int>();

        foreach (var tenth in Enumerable.Range(0, 35))
        {
            if (tenth % 3 == 0)
                A.Circuits.SetHealthCheck("b", _ => { runs.Add(tenth); return Task.FromResult(true); });
            Pass(0.1);
        }

        Assert.Equal([9, 18, 27], runs);
    }

    [Fact]
    public void A_check_that_a_call_has_silenced_stays_silenced()
    {
        Start(nodes: "a");
        SetSlowCheck();
        Answer(1);

        SetSlowCheck();
        Pass(20);

        Assert.Equal(0, A.Circuits.GetStats("b").Trips);
        A.Circuits.SetHealthCheck("b", null);
        SetSlowCheck();
        Network.PassUntil(() => State == CircuitState.Open, Seconds(20));
    }

    private void SetSlowCheck() => A.Circuits.SetHealthCheck("b", _ => new TaskCompletionSource<bool>().Task);
}
