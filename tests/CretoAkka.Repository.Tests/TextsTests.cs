using System.Text.RegularExpressions;

namespace CretoAkka.Repository.Tests;

public sealed class TextsTests
{
    private const string TestCommand = "dotnet test -c Release";
    private const string RandomCases = @"\.Seeded\(\)|RandomRuns\.Of\(";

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

        // The two filters of the long run must together select all of its tests.
        Assert.Equal(
            [
                TestCommand,
                $"nice -n 10 {TestCommand} --no-build -m:1 --filter \"Category=CpuBound&$long\"",
                $"{TestCommand} --no-build -m:1 --filter \"Category!=CpuBound&$long\"",
            ],
            commands);
    }

    [Fact]
    public void A_test_with_random_cases_is_in_the_class_that_continuous_integration_expects()
    {
        var files = WorkingCopy.FilesIn("tests", ".cs")
            .Where(file => Regex.IsMatch(WorkingCopy.Read(file), RandomCases, RegexOptions.None, Seconds(10)))
            .ToList();

        Assert.Contains($"'{RandomCases}'", WorkingCopy.Read(".ci/run"), StringComparison.Ordinal);
        Assert.NotEmpty(files);
        Expect.None(
            from file in files
            let name = Path.GetFileNameWithoutExtension(file)
            let text = WorkingCopy.Read(file)
            where !text.Contains($"class {name}", StringComparison.Ordinal)
                || !(text.Contains("[Fact", StringComparison.Ordinal)
                    || text.Contains("[Theory", StringComparison.Ordinal))
            select $"{file} draws random cases, so .ci/run repeats the tests of the class {name}. Put them there.");
    }
}
