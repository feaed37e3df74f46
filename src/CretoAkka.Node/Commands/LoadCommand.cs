using System.CommandLine;
using System.CommandLine.Parsing;
using CretoAkka.Replicas.Loads;
using CretoAkka.Replicas.Processes;
using CretoAkka.Replicas.Sections;
using CretoAkka.Replicas.Signing;

namespace CretoAkka.Node.Commands;

/// <summary>Defines the <c>load</c> command.</summary>
internal static class LoadCommand
{
    public static Command Of(IProcessCommands commands)
    {
        var urls = new Option<Uri[]>("--url")
        {
            Description = "The HTTP address of a replica. Give one for each; at least f + 1 of them must answer.",
            HelpName = "url",
            Required = true,
            CustomParser = ParseUrls,
        };
        var keys = new Option<DirectoryInfo>("--keys")
        {
            Description = "The directory with the clients' private key and the replicas' public keys. [default: keys]",
            HelpName = "directory",
            DefaultValueFactory = _ => new DirectoryInfo("keys"),
        };
        var clients = new Option<int>("--clients")
        {
            Description = "The number of clients. Each sends one request at a time.",
            HelpName = "n",
            DefaultValueFactory = _ => 8,
            CustomParser = result => ProcessCommands.Number(result, 1, ClientNames.OutsideCount),
        };
        var duration = new Option<TimeSpan>("--duration")
        {
            Description = "How long to send requests: a number with ms, s, m or h. [default: 30s]",
            HelpName = "duration",
            DefaultValueFactory = _ => TimeSpan.FromSeconds(30),
            CustomParser = ParseDuration,
        };
        var check = new Option<bool>("--check")
        {
            Description = "Checks that no write is lost, and that one order of the operations explains all answers.",
        };
        var command = new Command(
            "load", "Reads and writes as clients of a group of replicas, and measures throughput and latency.")
        {
            urls, keys, clients, duration, check,
        };
        command.SetAction((parsed, cancellation) => commands.LoadAsync(
            new LoadOptions(
                parsed.GetRequiredValue(urls), parsed.GetRequiredValue(keys), parsed.GetValue(clients),
                parsed.GetValue(duration), parsed.GetValue(check)),
            parsed.InvocationConfiguration.Output,
            parsed.InvocationConfiguration.Error,
            cancellation));
        return command;
    }

    private static Uri[] ParseUrls(ArgumentResult result)
    {
        var urls = new List<Uri>();
        foreach (var token in result.Tokens)
        {
            if (Uri.TryCreate(token.Value, UriKind.Absolute, out var url) && url.Scheme is "http" or "https")
                urls.Add(url!);
            else
                result.AddError($"--url {token.Value}: expected an address such as http://127.0.0.1:5080.");
        }
        return [.. urls.Distinct()];
    }

    private static TimeSpan ParseDuration(ArgumentResult result)
    {
        if (DurationText.TryParse(result.Tokens[0].Value, out var duration) && duration is { } length)
            return length;
        result.AddError($"--duration {result.Tokens[0].Value}: expected a duration such as 30s or 5m.");
        return default;
    }
}
