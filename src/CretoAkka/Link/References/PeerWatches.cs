using Akka.Actor;
using Akka.Event;
using CretoAkka.Payloads;

namespace CretoAkka.References;

/// <summary>
/// The watches of local actors on the senders of one peer. A watch ends only when its reference can never work again,
/// so never because of silence. Used only by the circuit's actor.
/// </summary>
/// <param name="process">The present process of the peer.</param>
/// <param name="notices">Sends the requests to the peer.</param>
internal sealed class PeerWatches(PeerProcess process, WatchNotices notices)
{
    private readonly Dictionary<ulong, (PeerRef Watched, HashSet<IActorRef> Watchers)> _watches = [];

    public bool IsEmpty => _watches.Count == 0;

    /// <summary>Begins or ends a watch on a reference that has a token and a session.</summary>
    public void Apply(ReferenceWatched change)
    {
        var (watched, watcher, isOn) = change;
        var isKnown = _watches.TryGetValue(watched.Token, out var watch);
        if (!isOn)
        {
            if (isKnown && watch.Watchers.Remove(watcher) && watch.Watchers.Count == 0)
                _watches.Remove(watched.Token);
            return;
        }
        if (!isKnown)
            _watches[watched.Token] = watch = (watched, []);
        watch.Watchers.Add(watcher);
        if (IsGone(watched))
            End(watched.Token);
        else if (!isKnown && watched.CanBeWatched)
            notices.Request(watched.Token, watched.Session!.Process);
    }

    /// <summary>Ends the watches on the senders whose process has stopped or was replaced.</summary>
    public void EndGone()
    {
        foreach (var (token, watch) in _watches)
        {
            if (IsGone(watch.Watched))
                End(token);
        }
    }

    /// <summary>Tells the watchers of a sender that it has ended.</summary>
    public void End(ulong token)
    {
        if (!_watches.Remove(token, out var watch))
            return;
        foreach (var watcher in watch.Watchers)
            watch.Watched.EndWatch(watcher);
    }

    /// <summary>Hands the watches on a client to the circuit under whose name the application has added it.</summary>
    public void MoveTo(IActorRef successor)
    {
        foreach (var (watched, watchers) in _watches.Values)
        {
            foreach (var watcher in watchers)
                successor.Tell(new ReferenceWatched(watched, watcher, IsOn: true), ActorRefs.NoSender);
        }
        _watches.Clear();
    }

    private bool IsGone(PeerRef watched) => watched.Session!.HasEnded || process.HasReplaced(watched.Session);
}

/// <summary>Tells a circuit that the application begins or ceases to watch a reference of its peer.</summary>
internal sealed record ReferenceWatched(PeerRef Watched, IActorRef Watcher, bool IsOn)
    : ILocalMessage, IDeadLetterSuppression;
