using Akka.Actor;
using Akka.Event;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Testing;

/// <summary>Records what went wrong on a node, for the message of a test that gives up. Thread-safe.</summary>
internal sealed class ProblemLog
{
    private const int MaxLines = 20;

    private readonly RecordingRef _recorded;
    private readonly string _node;

    public ProblemLog(ActorSystem system)
    {
        _recorded = new(system);
        _node = system.Name;
        foreach (var type in new[] { typeof(Warning), typeof(Error), typeof(MessageRefused) })
            system.EventStream.Subscribe(_recorded, type);
    }

    /// <summary>Describes a condition that stayed false, with the problems of some nodes.</summary>
    public static string DescribeTimeout(TimeSpan waited, IEnumerable<ProblemLog> nodes) =>
        string.Join('\n', [$"The condition is still false after {waited}.", .. nodes.SelectMany(n => n.Lines())]);

    private IEnumerable<string> Lines()
    {
        var lines = _recorded.Messages.Select(Describe).Distinct(StringComparer.Ordinal).ToList();
        var shown = lines.Count > MaxLines ? [.. lines[..MaxLines], "(and more)"] : lines;
        return shown.Select(line => $"{_node}: {line}");
    }

    private static string Describe(object problem) => problem switch
    {
        MessageRefused refused => $"refused a message for {refused.Peer}: {refused.Reason}",
        Error { Cause: { } cause } error => $"error: {error.Message} ({cause.GetType().Name}: {cause.Message})",
        Error error => $"error: {error.Message}",
        _ => $"warning: {((LogEvent)problem).Message}",
    };
}
