using System.CommandLine;
using System.CommandLine.Parsing;
using CretoAkka.Node.Demo;
using CretoAkka.Node.Operators;
using CretoAkka.Replicas.Sections;

namespace CretoAkka.Node.Commands;

/// <summary>Defines the <c>peers</c> command.</summary>
internal sealed class PeersCommand
{
    private const string Force = "--force-";

    private readonly Argument<NodeUrl[]> _urls = OperatorCommands.Urls();
    private readonly Option<string?> _instance = OperatorCommands.Instance();
    private readonly Option<string?> _token = OperatorCommands.Token();
    private readonly Option<bool> _json = new("--json") { Description = "Prints a line of JSON for each node." };
    private readonly Option<bool> _wide = new("--wide") { Description = "Prints the columns that do not fit, too." };

    private readonly Option<TimeSpan?> _length = new("--for")
    {
        Description = "How long the circuit stays forced: a number with ms, s, m or h. [default: until --reset]",
        HelpName = "duration",
        CustomParser = ParseLength,
    };

    private readonly Option<bool> _override = new("--override-budget")
    {
        Description = "Makes --force-open work even if the node then reaches less than a quorum.",
    };

    private readonly Option<string[]>[] _acts =
    [
        Act("--force-open", "Forces the circuit of this peer open: calls are refused, and messages are throttled."),
        Act("--force-close", "Forces the circuit of this peer closed: failures do not open it."),
        Act("--reset", "Ends a force, and clears failures and back-off."),
        Act("--release", "Ends the quarantine of this peer."),
    ];

    public PeersCommand()
    {
        Command = new Command("peers", "Lists the circuits of running nodes, or forces, resets or releases them.")
        {
            _urls, _json, _wide, _instance, _token, _length, _override,
        };
        foreach (var act in _acts)
            Command.Add(act);
        Command.SetAction((parsed, cancellation) =>
        {
            var (output, error) = (parsed.InvocationConfiguration.Output, parsed.InvocationConfiguration.Error);
            var (width, height) = output == Console.Out && RunConsole.SystemTerminal is { Profile: var screen }
                ? (screen.Width, screen.Height)
                : (PeerListing.UsualWidth, int.MaxValue);
            if (parsed.GetValue(_wide))
                width = int.MaxValue;
            return new PeersRun(Options(parsed), output, error, width, height).RunAsync(cancellation);
        });
    }

    public Command Command { get; }

    private PeersOptions Options(ParseResult parsed)
    {
        var acts = _acts.SelectMany(act => (parsed.GetValue(act) ?? []).Select(peer => ActOf(parsed, act.Name, peer)))
            .ToList();
        var nodes = OperatorCommands.Asked(parsed, _urls, _instance, _token, isForCommands: acts.Count > 0);
        return new PeersOptions(nodes, acts, parsed.GetValue(_json));
    }

    private PeerAct ActOf(ParseResult parsed, string option, string peer) => new(
        peer,
        option.TrimStart('-'),
        option.StartsWith(Force, StringComparison.Ordinal) ? parsed.GetValue(_length) : null,
        parsed.GetValue(_override));

    private static Option<string[]> Act(string name, string description) => new(name)
    {
        Description = description,
        HelpName = "peer",
    };

    private static TimeSpan? ParseLength(ArgumentResult result)
    {
        if (DurationText.TryParse(result.Tokens[0].Value, out var length) && length is not null)
            return length;
        result.AddError($"--for {result.Tokens[0].Value}: expected a duration such as 60s or 5m.");
        return null;
    }
}
