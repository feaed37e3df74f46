namespace CretoAkka.Tests.Restarts;

/// <summary>Whatever <see cref="Rollout"/> leaves out is a condition of the promise in node.md.</summary>
[Trait("Rule", "orderly-stop")]
[Trait("Category", "CpuBound")]
public sealed class RolloutProperties
{
    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, RandomRuns.Of(100) / 2)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_rollout_of_orderly_stops_loses_and_repeats_nothing(int seed)
    {
        var plan = RolloutPlan.Draw(seed);
        using var rollout = new Rollout(plan);

        rollout.Run();

        var distinct = rollout.Handled.Distinct().Count();
        var (lost, repeated) = (rollout.Missing.Count(), rollout.Handled.Count - distinct);
        Assert.True(
            rollout.Jobs > 0 && (lost, repeated) == (0, 0),
            $"{lost} lost and {repeated} repeated in {plan}\n{string.Join('\n', rollout.Warnings)}");
    }

    [Fact]
    [Trait("Category", "Manual")]
    public void The_promise_holds_for_500_seeds() =>
        Assert.All(Enumerable.Range(1, 500), A_rollout_of_orderly_stops_loses_and_repeats_nothing);
}
