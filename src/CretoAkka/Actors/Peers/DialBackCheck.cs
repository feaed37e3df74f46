using Akka.Actor;
using Akka.Event;
using CretoAkka.Core;

namespace CretoAkka.Peers;

/// <summary>
/// Warns once of a node that is connected to this one, but accepts no connection from it. Without passive connections,
/// such a node gets no answer. Not thread-safe.
/// </summary>
internal sealed class DialBackCheck(ILoggingAdapter log)
{
    // Clients may come from ever new ports, and the remedy is the same for all.
    private const int MaxWarnings = 16;

    private readonly HashSet<Address> _unanswered = [];
    private readonly Once _once = new(MaxWarnings);

    /// <summary>Records whether a node has connected to this one, and still lacks the connection back.</summary>
    public void SetUnanswered(Address node, bool isUnanswered)
    {
        if (isUnanswered)
            _unanswered.Add(node);
        else
            _unanswered.Remove(node);
    }

    /// <summary>Handles a failed attempt to connect to a node.</summary>
    public void OnDialFailed(Address node)
    {
        if (_unanswered.Remove(node) && _once.IsFirst(node))
            log.Warning(
                "{Address} has reached this node, but this node cannot connect back, so no answer arrives there. Give "
                + "that node a public-hostname and public-port that can be reached, or set "
                + "akka.remote.use-passive-connections = on here",
                Printable.Line($"{node}"));
    }
}
