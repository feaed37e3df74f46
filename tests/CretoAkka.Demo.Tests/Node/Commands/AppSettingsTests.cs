using CretoAkka.Node.Commands;

namespace CretoAkka.Node.Tests.Commands;

/// <summary><c>creto config</c> with .NET configuration files.</summary>
public sealed class AppSettingsTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory();
    private readonly StringWriter _output = new() { NewLine = "\n" };
    private readonly StringWriter _error = new() { NewLine = "\n" };

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("appsettings.json")]
    [InlineData("node-1.json")]
    public void The_section_Creto_is_checked_and_shown_as_a_host_reads_it(string name)
    {
        var file = Write(name, """
            {
              "Logging": { "LogLevel": { "Default": "Warning" } }, // A host allows comments.
              "Creto": { "CircuitBreaker": { "Timeout": "00:00:12" }, "Quorum": { "FaultModel": "Crash" } }
            }
            """);

        Assert.Equal(0, new ConfigCommands().Check(file, _output, _error));
        Assert.Equal(0, new ConfigCommands().Show(file, _output, _error));

        Assert.Empty(_error.ToString());
        Assert.Contains("creto.circuit-breaker.timeout = 12s", _output.ToString(), StringComparison.Ordinal);
        Assert.Contains("creto.quorum.fault-model = crash", _output.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{ "Creto": { "CircuitBreaker": { "Timeot": "1s" } } }""", 2, "Creto:CircuitBreaker:Timeot: ")]
    [InlineData("""{ "Creto": { """, 2, "appsettings.json: it is not valid JSON")]
    [InlineData("[]", 2, "appsettings.json: it is not valid JSON")]
    [InlineData("""{ "Cretto": { "Node": "a" } }""", 0, "has no section Creto")]
    public void A_mistake_is_named(string json, int status, string sentence)
    {
        Assert.Equal(status, new ConfigCommands().Check(Write("appsettings.json", json), _output, _error));

        Assert.Contains(sentence, _error.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Other_json_is_read_as_hocon()
    {
        var file = Write("node.json", """{ "akka": { "loglevel": "RUBBISH" } }""");

        Assert.Equal(2, new ConfigCommands().Check(file, _output, _error));
    }

    private FileInfo Write(string name, string text)
    {
        var path = Path.Combine(_folder.FullName, name);
        File.WriteAllText(path, text);
        return new(path);
    }
}
