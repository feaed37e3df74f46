namespace CretoAkka.Repository.Tests;

public sealed class LogCallsTests
{
    private static IEnumerable<string> Sources => WorkingCopy.FilesIn("src", ".cs");

    [Fact]
    public void Every_call_that_logs_has_a_template_with_a_named_hole_for_each_value() =>
        Expect.None(Sources.SelectMany(path => LogCalls.Faults(path, WorkingCopy.Read(path))));

    [Fact]
    public void The_scan_finds_the_log_calls_of_circuits_and_of_the_dashboard()
    {
        Assert.NotEqual(0, LogCalls.Count(WorkingCopy.Read("src/CretoAkka/Actors/Circuits/CircuitAnnouncer.cs")));
        Assert.NotEqual(0, LogCalls.Count(WorkingCopy.Read("src/CretoAkka.Dashboard/Http/ControlCommands.cs")));
    }
}
