using System.Globalization;
using CretoAkka.Replicas.Http;

namespace CretoAkka.Repository.Tests.Documents;

public sealed class ShellFencesTests
{
    public static TheoryData<string, string> Lines
    {
        get
        {
            var data = new TheoryData<string, string>();
            foreach (var fence in Pages.FencesIn("", "sh"))
            foreach (var line in fence.Text.Split('\n', StringSplitOptions.RemoveEmptyEntries))
                data.Add(fence.ToString(), line);
            return data;
        }
    }

    [Theory]
    [MemberData(nameof(Lines))]
    public void A_documented_shell_command_is_valid(string place, string line)
    {
        ArgumentNullException.ThrowIfNull(place);
        var command = new ShellLine(line, place.StartsWith("docs/tutorial.md:", StringComparison.Ordinal));

        Assert.Empty(command.Faults().Select(fault => $"{place}: {fault}"));
    }

    [Fact]
    public void The_ports_that_are_shown_are_the_demos() => Assert.All(
        Lines.Select(row => (string)row[1]).Where(line => line.StartsWith("curl ", StringComparison.Ordinal)),
        line => Assert.Contains(
            Enumerable.Range(HttpPorts.DefaultFirst, 4),
            port => line.Contains(port.ToString(CultureInfo.InvariantCulture), StringComparison.Ordinal)));
}
