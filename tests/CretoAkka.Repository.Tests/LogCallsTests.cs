namespace CretoAkka.Repository.Tests;

public sealed class LogCallsTests
{
    private static IEnumerable<string> Sources => Repository.FilesIn("src", ".cs");

    [Fact]
    public void Every_call_that_logs_has_a_template_with_a_named_hole_for_each_value() =>
        Expect.None(Sources.SelectMany(path => LogCalls.Faults(path, Repository.Read(path))));

    [Fact]
    public void The_calls_of_circuits_and_of_the_dashboard_are_among_them()
    {
        Assert.NotEqual(0, LogCalls.Count(Repository.Read("src/CretoAkka/Circuits/CircuitAnnouncer.cs")));
        Assert.NotEqual(0, LogCalls.Count(Repository.Read("src/CretoAkka.Dashboard/Http/ControlCommands.cs")));
    }

    [Theory]
    [InlineData("""_log.Warning($"Circuit {peer} opened")""")]
    [InlineData("""_log.Warning("Circuit " + peer + " opened")""")]
    [InlineData("""log.Error(e, e.Message)""")]
    [InlineData("""log.Info(text)""")]
    [InlineData("""_log.Info("Circuit {0} opened", peer)""")]
    [InlineData("""_log.Info("Circuit {Peer} opened")""")]
    [InlineData("""_log.Info("Circuit {Peer} opened", peer, cause)""")]
    [InlineData("""system?.Log.Debug("Circuit opened", peer)""")]
    [InlineData("""_log.Warning(began ? "Began" : "Ended {Peer}")""")]
    [InlineData("""bus.Publish(new Warning(source, null, "Circuit opened"))""")]
    public void A_text_that_a_value_could_turn_into_a_template_is_found(string call) =>
        Assert.Single(LogCalls.Faults("A.cs", $"class A {{ void M() {{ {call}; }} }}"));

    [Theory]
    [InlineData("""_log.Warning("Circuit {Peer} " + "opened", peer)""")]
    [InlineData("""_log.Warning(e, "Circuit {Peer} opened", peer)""")]
    [InlineData("""_log.Warning(began ? "Began" : "Ended")""")]
    [InlineData("""log.Warning("{Sentence:l}", sentence)""")]
    [InlineData("""configuration.MinimumLevel.Warning()""")]
    public void A_template_is_no_fault(string call) =>
        Assert.Empty(LogCalls.Faults("A.cs", $"class A {{ void M() {{ {call}; }} }}"));
}
