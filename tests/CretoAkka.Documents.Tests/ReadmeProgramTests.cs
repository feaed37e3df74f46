using System.Diagnostics;
using CretoAkka.Node.Tests;
using CretoAkka.Samples.Tests;

namespace CretoAkka.Documents.Tests;

public sealed class ReadmeProgramTests
{
    private const string Reply = "node-2 sent Accepted { Number = 7 }";

    [Fact]
    public async Task The_program_of_the_README_gets_its_reply_over_Akka_Remote()
    {
        var code = Pages.FencesIn("csharp").First(fence => fence.Page == "README.md").Text
            .Replace("2551", "0", StringComparison.Ordinal)
            .Replace("2552", $"{NodeFiles.FreePort()}", StringComparison.Ordinal);

        using var program = Start(new Snippet(code));
        try
        {
            Assert.Contains(Reply, await ReadUntilReplyAsync(program.StandardOutput).WaitAsync(Await.Limit));
        }
        finally
        {
            program.Kill();
        }
    }

    // The program lies beside this assembly, and so finds the same dependencies.
    private static Process Start(Snippet snippet)
    {
        var program = Path.Combine(AppContext.BaseDirectory, "ReadmeProgram.exe");
        var runtime = Path.ChangeExtension(typeof(Snippet).Assembly.Location, "runtimeconfig.json");
        snippet.Save(program);
        return Process.Start(new ProcessStartInfo("dotnet", ["exec", "--runtimeconfig", runtime, program]) { UseShellExecute = false, RedirectStandardOutput = true })!;
    }

    private static async Task<List<string>> ReadUntilReplyAsync(StreamReader output)
    {
        List<string> lines = [];
        while (lines is not [.., Reply] && await output.ReadLineAsync() is { } line)
            lines.Add(line);
        return lines;
    }
}
