using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;

namespace CretoAkka.Pbft.ViewChanges;

/// <summary>Keeps the highest view that each replica has asked for, by a COMPLAINT or a VIEW-CHANGE.</summary>
internal sealed class ViewRequests(ReplicaGroup group)
{
    private readonly (long View, SignedMessage? Signed)[] _highest = new (long, SignedMessage?)[group.Size];

    /// <summary>The highest view that a replica has asked for; 0 if it has never asked.</summary>
    public long ViewOf(int replica) => _highest[replica].View;

    public SignedMessage? Of(int replica) => _highest[replica].Signed;

    public void Add(int replica, long view, SignedMessage signed)
    {
        if (ViewOf(replica) < view)
            _highest[replica] = (view, signed);
    }

    /// <summary>
    /// If f + 1 replicas, and thus a correct one, ask for views beyond ours, returns the lowest of those views.
    /// Otherwise returns null.
    /// </summary>
    public long? ViewToJoin(long own)
    {
        var higher = _highest.Select(request => request.View).Where(view => view > own).ToList();
        return higher.Count > group.MaxFaulty ? higher.Min() : null;
    }

    /// <summary>The messages that ask for views beyond the given one.</summary>
    public IEnumerable<SignedMessage> Beyond(long view) =>
        _highest.Where(request => request.View > view).Select(request => request.Signed!);
}
