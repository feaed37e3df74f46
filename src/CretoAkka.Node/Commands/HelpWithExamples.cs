using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using System.Text.RegularExpressions;
using CretoAkka.Replicas.Output;
using CretoAkka.Replicas.Processes;

namespace CretoAkka.Node.Commands;

/// <summary>Prints the standard help with the tool's installed name, followed by examples and exit statuses.</summary>
internal sealed partial class HelpWithExamples(HelpAction help) : SynchronousCommandLineAction
{
    /// <inheritdoc/>
    public override bool ClearsParseErrors => true;

    /// <inheritdoc/>
    public override int Invoke(ParseResult parseResult)
    {
        var (configuration, output) = (parseResult.InvocationConfiguration, parseResult.InvocationConfiguration.Output);
        using var text = new StringWriter { NewLine = output.NewLine };
        configuration.Output = text;
        var status = help.Invoke(parseResult);
        configuration.Output = output;
        var named = text.ToString().Replace(
            RootCommand.ExecutableName, ProcessRunner.Program, StringComparison.Ordinal);
        output.Write(SecondDefault().Replace(named, "${first}"));
        if (CommandExamples.Of(WordsOf(parseResult.CommandResult)) is { } examples)
            output.WriteLine($"Examples:\n{examples}");
        output.WriteLine($"\n{ExitStatus.Help}");
        return status;
    }

    // Matches a default that is printed twice: by the description in command-line syntax, then as the parsed value.
    [GeneratedRegex(
        @"(?<first>\[default: [^]]*\]) +\[default: [^]]*\]", RegexOptions.ExplicitCapture, 1000)]
    private static partial Regex SecondDefault();

    private static string WordsOf(CommandResult command) => command.Parent is CommandResult parent
        ? $"{WordsOf(parent)} {command.Command.Name}".TrimStart()
        : "";
}

/// <summary>The examples below a command's help. A test parses each of them.</summary>
internal static class CommandExamples
{
    private const string OfDemo = """
          creto                                           four replicas and a tour of faults, for 60 seconds
          creto --duration infinite --plain               prints lines instead of a table, until Ctrl-C
          creto --tour none --http-port 6000              no faults, and HTTP on ports 6000 to 6003
          creto --tour none --control --duration infinite   inject faults yourself, on the live page
          printf 'PUT a 1\nGET a\n' | creto --input -     runs your own operations
        """;

    private const string OfTheOthers = """
          creto config show my.conf                       settings in force, and where each value comes from
          creto watch http://127.0.0.1:5080               follows the circuits of a running node
          creto peers http://127.0.0.1:5080               lists the circuits of a running node
          creto experiment hung-peer --quick              measures what a hung peer costs, with and without the library
          creto simulate --seeds 1..1000                  runs replicas in virtual time with random faults
          creto cluster init --out group                  settings and keys of four replicas in processes of their own
        """;

    private const string OverHttp = """

        While the demo runs, open http://127.0.0.1:5080/circuits in a browser, or write and read:
          curl -X PUT -d 1 http://127.0.0.1:5080/kv/a
          curl http://127.0.0.1:5081/kv/a
          curl http://127.0.0.1:5080/api/circuits
        """;

    private static readonly Dictionary<string, string> Texts = new(StringComparer.Ordinal)
    {
        [""] = $"{OfDemo}\n{OfTheOthers}\n{OverHttp}",
        ["demo"] = $"{OfDemo.Replace("creto ", "creto demo ", StringComparison.Ordinal)}\n{OverHttp}",
        ["config"] = """
              creto config check node.conf                    checks a file before you deploy it
              creto config show node.conf                     prints the settings in force
            """,
        ["config check"] = """
              creto config check node.conf                    prints one sentence for each mistake
            """,
        ["config show"] = """
              creto config show                               prints the defaults
              creto config show node.conf                     prints the defaults with a file over them
              creto config show wan                           prints the defaults with a profile over them
            """,
        ["watch"] = """
              creto watch http://127.0.0.1:5080               shows a table until Ctrl-C
              creto watch 127.0.0.1:5080 127.0.0.1:5081       shows the peers of two nodes in one table
              creto watch 127.0.0.1:5081 --plain              prints a line for each change
              creto watch http://127.0.0.1:5081 --json        prints a line of JSON for each update
              creto watch 127.0.0.1:5081 --instance bulk      follows the circuits of the instance "bulk"
            """,
        ["peers"] = """
              creto peers http://127.0.0.1:5080               lists the circuits of a node
              creto peers 127.0.0.1:5080 127.0.0.1:5081       lists the peers of two nodes in one table
              creto peers 127.0.0.1:5081 --force-open node-4 --for 5m --token TOKEN
              creto peers 127.0.0.1:5081 --reset node-4       takes the token from CRETO_DASHBOARD_TOKEN
              creto peers 127.0.0.1:5081 --release node-3     ends a quarantine
            """,
        ["experiment"] = """
              creto experiment hung-peer --quick              takes a minute or two
              creto experiment slow-peer --out results        also writes a table as CSV, and a plot
            """,
        ["keys"] = """
              creto keys --out keys                           creates keys of four replicas and of clients
            """,
        ["cluster"] = """
              creto cluster init --out group                  writes settings and keys of four replicas
            """,
        ["cluster init"] = """
              creto cluster init --out group                  writes settings and keys of four replicas
              creto cluster init --out group --replicas 7 --base-port 6000 --http-port 7000
            """,
        ["replica"] = """
              creto replica --config group/node-1.conf        runs one replica until Ctrl-C
            """,
        ["load"] = """
              creto load --url http://127.0.0.1:5080 --url http://127.0.0.1:5081 --keys group/keys
              creto load --url http://127.0.0.1:5080 --url http://127.0.0.1:5081 --clients 4 --duration 1m --check
            """,
        ["simulate"] = """
              creto simulate --seeds 1..1000                  runs 1,000 seeds
              creto simulate --seeds 7 --replicas 7 --mode liveness
              creto simulate --replay 12                      prints every event of one run
            """,
        ["simulate detection"] = """
              creto simulate detection --quick                a table, after a minute
              creto simulate detection --out results          longer traces, with a CSV file and a plot
            """,
        ["simulate return"] = """
              creto simulate return                           a table, after some seconds
            """,
    };

    /// <summary>Returns the examples for a command such as <c>config check</c>, or null if it has none.</summary>
    public static string? Of(string words) => Texts.GetValueOrDefault(words);
}
