using CretoAkka.Experiments;
using CretoAkka.Node.Commands;
using CretoAkka.Node.Simulations;
using CretoAkka.Replicas.Processes;

namespace CretoAkka.Repository.Tests.Documents;

/// <summary>A command line from the manual, which the reader runs in the root of the repository.</summary>
internal sealed class ShellLine(string line, bool isOfTutorial = false)
{
    private static readonly string[] RunOptions = ["-c", "Release", "--project"];
    private static readonly string[] TestOptions =
        ["-c", "Release", "-m:1", "--filter", "--logger", "\"console;verbosity=detailed\"", "--collect", "Code", "Coverage"];
    private static readonly string[] FormatWords = ["--diagnostics", "RS0016", "--no-restore"];
    private static readonly string[] Others = ["printf", "cd", "git"];

    /// <summary>Returns the reasons why the command would fail.</summary>
    public IEnumerable<string> Faults() => Words(line.Split(" #")[0], '|').SelectMany(command =>
        Words(command, ' ').Where(word => word.Length > 0).ToArray() switch
        {
            // A package test runs these next to a clone, the last two in a project created from the template.
            ["dotnet", "pack" or "new" or "add", ..] or ["dotnet", "tool", "install", ..] => [],
            ["dotnet", "nuget", "add", "source", .., "--configfile", "nuget.config"] => [],
            ["dotnet", "run"] or ["dotnet", "run", "node-2.conf"] => [],
            // TutorialTests runs these in the projects that the tutorial creates.
            ["dotnet", "build"] or ["dotnet", "run", "--no-build", ..] or ["rm", _] when isOfTutorial => [],
            ["dotnet", "run", .. var rest] => Run(rest),
            ["dotnet", "test", .. var rest] => Test(rest),
            ["dotnet", "build", ..] when WorkingCopy.Read(".ci/run").Contains(command, StringComparison.Ordinal) => [],
            ["node", ..] when WorkingCopy.Read(".ci/run").Contains(line, StringComparison.Ordinal) => [],
            ["dotnet", "format", "analyzers", var project, .. var rest] => Format(project, rest),
            [".ci/mutate", .. var rest] => Mutate(rest),
            ["creto", .. var rest] => Tool(rest),
            ["curl", .. var rest] => Curl(rest),
            [var variable, .. var rest] when variable.Contains('=', StringComparison.Ordinal) =>
                Variable(variable.Split('=')[0]).Concat(new ShellLine(string.Join(' ', rest)).Faults()),
            [var other, ..] when Others.Contains(other, StringComparer.Ordinal) => [],
            _ => [$"nothing is known of {command.Trim()}."],
        });

    private static IEnumerable<string> Variable(string name)
    {
        if (!WorkingCopy.FilesIn("tests", ".cs")
                .Any(file => WorkingCopy.Read(file).Contains($"\"{name}\"", StringComparison.Ordinal)))
            yield return $"no test reads {name}.";
    }

    private static IEnumerable<string> Run(string[] words)
    {
        var separator = Array.IndexOf(words, "--");
        var own = separator < 0 ? words : words[..separator];
        var project = own.SkipWhile(word => word != "--project").Skip(1).FirstOrDefault("");
        foreach (var word in own.Where(word => word != project && !RunOptions.Contains(word, StringComparer.Ordinal)))
            yield return $"{word} is no option of dotnet run that is used here.";
        if (!IsProject(project))
        {
            yield return $"{project} is no project.";
            yield break;
        }
        foreach (var fault in Arguments(project, separator < 0 ? [] : words[(separator + 1)..]))
            yield return fault;
    }

    // The node's arguments go through its own parser. For other programs, the words or the whole line must appear in
    // the sources.
    private static IEnumerable<string> Arguments(string project, string[] arguments)
    {
        if (project == "src/CretoAkka.Node")
            return Tool(arguments);
        var sources = string.Concat(WorkingCopy.FilesIn(project, ".cs").Select(WorkingCopy.Read));
        if (arguments.Length > 0 && sources.Contains($"-- {string.Join(' ', arguments)}\n", StringComparison.Ordinal))
            return [];
        return arguments
            .Where((word, i) => i == 0 || word.StartsWith("--", StringComparison.Ordinal))
            .Where(word => !WorkingCopy.Has(word) && !sources.Contains($"\"{word}\"", StringComparison.Ordinal))
            .Select(word => $"{project} does not know {word}.");
    }

    private static IEnumerable<string> Tool(string[] arguments) =>
        new NodeCommands(
                (_, _) => Task.FromResult(0), new NoConfig(), new ExperimentRunner(), new SimulationRunner(null),
                new ProcessRunner(null))
            .Root.Parse(arguments).Errors.Select(error => error.Message);

    private static IEnumerable<string> Test(string[] words)
    {
        var filter = words.SkipWhile(word => word != "--filter").Skip(1).FirstOrDefault();
        foreach (var word in words.Where(word => word != filter && !TestOptions.Contains(word, StringComparer.Ordinal)))
        {
            if (!IsProject(word))
                yield return $"{word} is no project, nor an option of dotnet test that is used here.";
        }
        if (filter is null)
            yield break;
        var trait = filter.Split('=') is [var name, var value] ? $"[Trait(\"{name}\", \"{value}\")]" : filter;
        if (!WorkingCopy.FilesIn("tests", ".cs")
                .Any(file => WorkingCopy.Read(file).Contains(trait, StringComparison.Ordinal)))
            yield return $"no test has {trait}.";
    }

    private static IEnumerable<string> Format(string project, string[] words)
    {
        if (!IsProject(project))
            yield return $"{project} is no project.";
        foreach (var word in words.Where(word => !FormatWords.Contains(word, StringComparer.Ordinal)))
            yield return $"{word} is no word of dotnet format that is used here.";
    }

    private static IEnumerable<string> Mutate(string[] words) =>
        from word in words
        where word is not "main" && !WorkingCopy.Has(word)
        select $"{word} is neither the main branch nor a path.";

    private static IEnumerable<string> Curl(string[] words)
    {
        var url = new Uri(words.First(word => word.StartsWith("http://", StringComparison.Ordinal)));
        var route = url.Segments switch
        {
            [_, "kv/", _] => "/kv/{key}",
            [_, "api/", "circuits/", _, _] => "/api/circuits/{id}/{act}",
            _ => url.AbsolutePath,
        };
        var served = WorkingCopy.FilesIn("src/demo/CretoAkka.Replicas/Http", ".cs")
            .Concat(WorkingCopy.FilesIn("src/CretoAkka.Dashboard/Http", ".cs"))
            .Any(file => WorkingCopy.Read(file).Contains($"\"{route}\"", StringComparison.Ordinal));
        if (!served)
            yield return $"the node does not serve {route}.";
    }

    private static bool IsProject(string path) =>
        path.Length > 0 && WorkingCopy.Has($"{path}/{Path.GetFileName(path)}.csproj");

    // Text in single quotes is not split.
    private static IEnumerable<string> Words(string text, char between)
    {
        var quoted = text.Split('\'');
        for (var i = 1; i < quoted.Length; i += 2)
            quoted[i] = quoted[i].Replace(between, '\0');
        return string.Concat(quoted).Split(between).Select(word => word.Replace('\0', between));
    }

    private sealed class NoConfig : IConfigCommands
    {
        public int Check(FileInfo file, TextWriter output, TextWriter error) => 0;

        public int Show(FileInfo? file, TextWriter output, TextWriter error) => 0;
    }
}
