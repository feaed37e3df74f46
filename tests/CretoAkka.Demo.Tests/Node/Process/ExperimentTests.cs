using CretoAkka.Experiments.Agreement;
using CretoAkka.Experiments.Faults;
using CretoAkka.Experiments.Runs;
using CretoAkka.Experiments.Tables;
using CretoAkka.Experiments.Workers;

namespace CretoAkka.Node.Tests.Process;

/// <summary>Runs short experiments with real processes, without asserting on timing.</summary>
[Collection("process")]
[Trait("Category", "Release")]
public sealed class ExperimentTests
{
    private static readonly FaultPlan Short = new(
        TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(4),
        TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(1), 2);

    private static readonly RunProgress NoProgress = new(terminal: null, TextWriter.Null, TimeProvider.System);

    [SignalFact]
    public Task A_hung_peer_causes_stale_messages_without_a_breaker_and_refusals_with_a_naive_breaker() =>
        CheckHungPeerAsync(Short);

    [SignalFact]
    public Task A_hung_peer_has_the_same_effects_on_sockets() => CheckHungPeerAsync(Short with { UsesSockets = true });

    private static async Task CheckHungPeerAsync(FaultPlan plan)
    {
        var experiment = new FaultExperiment(() => new Hang(), plan, HungPeerTable.Of, seed: 1, NoProgress);

        var outcome = await experiment.RunAsync(CancellationToken.None);

        var rows = outcome.Table.Rows.ToDictionary(row => row.Measure);
        var stale = rows["Stale messages handled"];
        Assert.True(stale.Bare.Number > stale.Creto.Number, stale.ToString());
        Assert.Equal("never", rows["Until the sender knows"].Bare.Text);
        Assert.Equal(0, rows["Messages refused for good"].Bare.Number);
        Assert.True(rows["Messages refused for good"].Naive.Number > 0);
        Assert.All(outcome.Plots, plot => Assert.All(plot.Lines, line => Assert.NotEmpty(line.Points)));
    }

    [SignalFact]
    [Trait("Rule", "rate-limit")]
    public async Task A_replica_that_is_forced_open_goes_on_by_the_trickle_and_not_where_a_circuit_refuses()
    {
        var outcome = await new AgreementExperiment(Short, NoProgress).RunAsync(CancellationToken.None);

        var cutOff = outcome.Table.Rows.Single(row => row.Measure == "Executed by the backup cut off");
        Assert.True(cutOff.Bare.Number > 0, cutOff.ToString());
        Assert.Equal(0, cutOff.Naive.Number);
        Assert.True(cutOff.Creto.Number > 0, cutOff.ToString());
    }

    [SignalFact]
    [Trait("Rule", "advice")]
    public async Task On_advice_replicas_replace_a_primary_that_hangs_and_keep_one_that_is_slow()
    {
        // The view timer never expires during the test.
        var replicas = new WorkerSpec
        {
            Name = "", Way = Way.Creto, ViewTimeout = TimeSpan.FromHours(1), IsAdvised = true, WritesOneByOne = true,
        };

        var run = await HungPrimaryRun.GoAsync(
            replicas, TimeSpan.FromSeconds(15), HungPrimaryPlan.Quick, CancellationToken.None);

        Assert.NotNull(run.Advised);
        Assert.True(run.NextView >= run.Advised, $"{run.NextView} {run.Advised}");
        Assert.True(run.Pause < run.Hung.Length, $"{run.Pause}");
        Assert.Equal((0, 1), (run.ViewChanges(run.Healthy), run.ViewChanges(run.Hung)));
        Assert.True(
            run.ViewChanges(run.Slow) == 0, $"The slow primary was replaced. Its longest stop took {run.LongestStop}.");
    }

    [Theory]
    [InlineData("experiment", "hung")]
    [InlineData("experiment")]
    [InlineData("experiment", "hung-peer", "--slow")]
    public async Task A_wrong_experiment_is_one_sentence_and_status_2(params string[] arguments)
    {
        await using var node = CretoTool.Start(arguments);

        Assert.Equal(2, await node.ExitAsync());

        Assert.StartsWith("error: ", Assert.Single(node.Error), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_process_of_an_experiment_ends_with_its_input()
    {
        await using var node = CretoTool.Start("experiment-worker", "{\"Name\":\"node-x\"}");
        await node.WriteAsync("");

        Assert.True(await node.ExitAsync() == 0, node.AllOutput);

        Assert.Contains("\"Port\":", Assert.Single(node.Output), StringComparison.Ordinal);
    }
}
