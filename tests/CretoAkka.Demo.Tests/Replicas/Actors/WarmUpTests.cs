using CretoAkka.Replicas.Actors;

namespace CretoAkka.Replicas.Tests.Actors;

public sealed class WarmUpTests
{
    [Fact]
    public void The_warm_up_runs_a_whole_view_change() => Assert.All(
        new WarmUp().ChangeView(),
        replica => Assert.Equal((1, true, 2), (replica.View, replica.InView, replica.Executed)));
}
