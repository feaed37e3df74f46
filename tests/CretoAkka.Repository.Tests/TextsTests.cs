namespace CretoAkka.Repository.Tests;

public sealed class TextsTests
{
    private const string TestCommand = "dotnet test -c Release";

    [Fact]
    public void No_text_names_a_path_of_one_machine() => Expect.None(
        from file in Texts.Files()
        from found in Texts.MachinePaths(WorkingCopy.Read(file))
        select FormattableString.Invariant($"{file}:{found.Line} names {found.Path}."));

    [Fact]
    public void No_example_connects_to_another_machine() => Expect.None(
        from file in Texts.Files()
        from found in Texts.StrangersAddresses(WorkingCopy.Read(file))
        select FormattableString.Invariant(
            $"{file}:{found.Line} names {found.Address}; use 127.0.0.1 and other ports."));

    [Fact]
    public void Continuous_integration_runs_the_readmes_test_command_as_it_stands()
    {
        var commands = WorkingCopy.Read(".ci/run").Split('\n')
            .Where(line => line.Contains("dotnet test", StringComparison.Ordinal))
            .Select(line => line.Split('|')[0].Replace("2>&1", "", StringComparison.Ordinal).Trim(' ', '\\'));

        // The two filters of the long run must together select every test that is not manual.
        Assert.Equal(
            [
                TestCommand,
                $"nice -n 10 {TestCommand} --no-build -m:1 --filter 'Category=CpuBound&Category!=Manual'",
                $"{TestCommand} --no-build -m:1 --filter 'Category!=CpuBound&Category!=Manual'",
            ],
            commands);
    }
}
