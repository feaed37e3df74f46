using System.CommandLine;
using System.CommandLine.Parsing;
using CretoAkka.Node.Demo;
using CretoAkka.Node.Operators;

namespace CretoAkka.Node.Commands;

/// <summary>Defines the commands that inspect running nodes: <c>watch</c> and <c>peers</c>.</summary>
internal static class OperatorCommands
{
    private const string TokenVariable = "CRETO_DASHBOARD_TOKEN";

    public static IEnumerable<Command> All => [Watch(), new PeersCommand().Command];

    public static Argument<NodeUrl[]> Urls() => new("url")
    {
        Description = "The HTTP address of a node, such as http://127.0.0.1:5080, or the link to its live page.",
        Arity = ArgumentArity.OneOrMore,
        CustomParser = result => [.. result.Tokens.Select(token => Parse(token.Value, result)).OfType<NodeUrl>()],
    };

    public static Option<string?> Instance() => new("--instance")
    {
        Description = "The name of the circuits, if the nodes have several instances. [default: the name in the link]",
        HelpName = "name",
    };

    public static Option<string?> Token() => new("--token")
    {
        Description = $"The node's creto.dashboard.token. [default: that of the link, or the variable {TokenVariable}]",
        HelpName = "token",
    };

    /// <summary>Returns the node URLs from the command line, with their instance and their token.</summary>
    public static IReadOnlyList<NodeUrl> Asked(
        ParseResult parsed, Argument<NodeUrl[]> urls, Option<string?> instance, Option<string?> token,
        bool isForCommands = false) =>
    [
        .. parsed.GetRequiredValue(urls)
            .Select(node => node.WithToken(
                parsed.GetValue(token), Environment.GetEnvironmentVariable(TokenVariable), isForCommands))
            .Select(node => parsed.GetValue(instance) is { } name ? node with { Instance = name } : node),
    ];

    private static Command Watch()
    {
        var (urls, instance, token) = (Urls(), Instance(), Token());
        var json = new Option<bool>("--json") { Description = "Prints each update from a node as one line of JSON." };
        var plain = new Option<bool>("--plain")
        {
            Description = "Prints a line for each change instead of a table. Redirected output always has lines.",
        };
        var command = new Command("watch", "Follows the circuits of running nodes until Ctrl-C, also over restarts.")
        {
            urls, json, plain, instance, token,
        };
        command.SetAction((parsed, cancellation) =>
        {
            var (output, error) = (parsed.InvocationConfiguration.Output, parsed.InvocationConfiguration.Error);
            var terminal = parsed.GetValue(plain) ? null : RunConsole.SystemTerminal;
            return new WatchRun(
                Asked(parsed, urls, instance, token),
                WatchRun.ViewOf(parsed.GetValue(json), terminal, output, error)).RunAsync(cancellation);
        });
        return command;
    }

    private static NodeUrl? Parse(string text, ArgumentResult result)
    {
        var url = NodeUrl.TryParse(text);
        var withoutSecrets = text.Split(NodeUrl.TokenMark)[0].Split('@')[^1];
        if (url is null)
            result.AddError($"{withoutSecrets}: expected the address of a node, such as http://127.0.0.1:5080.");
        return url;
    }
}
