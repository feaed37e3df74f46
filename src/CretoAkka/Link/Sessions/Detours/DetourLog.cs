using Akka.Event;
using CretoAkka.Core;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Sessions.Detours;

/// <summary>Announces detours, and says once why a detour or one of its messages is refused. Thread-safe.</summary>
internal sealed class DetourLog(ILoggingAdapter log, Action<object> publish)
{
    private readonly Once _once = new();

    /// <summary>Announces that the frames for a peer take another path. Null stands for the direct link.</summary>
    public void Changed(PeerId peer, string? before, string? after)
    {
        if (before == after)
            return;
        if (after is null)
            log.Info("Messages for {Peer} use the direct link again", peer);
        else if (before is not null)
            log.Info("Messages for {Peer} now go via {Carrier}, because {Failed} has failed", peer, after, before);
        else
            log.Warning(
                "The direct link to {Peer} has failed, so its messages go via {Carrier}. Check the network between "
                + "the two nodes",
                peer, after);
        publish(after is null ? new DetourEnded(peer) : new DetourStarted(peer, after));
    }

    public void Refused(PeerId from, string reason)
    {
        if (_once.IsFirst((from, reason)))
            log.Warning("Messages of a detour that come from {Peer} are dropped: {Reason}", from, reason);
    }

    public void NotPassed(PeerId to, string reason)
    {
        if (_once.IsFirst((to, reason)))
            log.Warning("Messages of a detour are not passed on to {Peer}: {Reason}", to, reason);
    }

    public void NoMembers()
    {
        if (_once.IsFirst())
            log.Warning("No detour is tried, because no members are declared. Set creto.quorum.members");
    }
}
