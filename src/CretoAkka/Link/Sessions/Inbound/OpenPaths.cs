using Akka.Actor;
using CretoAkka.Configuration;
using CretoAkka.Peers;

namespace CretoAkka.Sessions.Inbound;

/// <summary>Decides which local actors a peer may name as the recipient of its messages. Thread-safe.</summary>
/// <remarks>
/// With keys, those are this node's target and the actors in <c>creto.session.open-paths</c>. The peer chooses the
/// target of each frame, so this node must know its own: it is the path in its own address. A node that has no address
/// for itself is taken to be built like most other members. One of them may have chosen its own address.
/// </remarks>
/// <param name="self">The name of this node.</param>
/// <param name="hasKeys">Without keys, every path is open, because anybody can reach it through Akka.Remote.</param>
/// <param name="settings">Returns the present settings.</param>
/// <param name="replicas">The members that are peers, or all peers if there are no members.</param>
internal sealed class OpenPaths(PeerId self, bool hasKeys, Func<CretoSettings> settings, IEnumerable<Peer> replicas)
{
    /// <summary>The key of the list.</summary>
    public const string Key = "creto.session.open-paths";

    private const string UsualTarget = "/user/replica";

    private Tuple<string, string>? _own; // This node's address, and its path.

    /// <summary>Whether nothing names this node's target yet, because it may still be adding its peers.</summary>
    public bool IsTargetUnknown => hasKeys && OwnTarget is null && !replicas.Any(HasTarget);

    private string? OwnTarget
    {
        get
        {
            if (settings().For(self).Address is not { } address)
                return null;
            if (_own is not { } own || own.Item1 != address)
                own = _own = new(address, ActorPath.Parse(address).ToStringWithoutAddress());
            return own.Item2;
        }
    }

    /// <summary>Returns whether peers may send to a path.</summary>
    public bool Contains(string path) => !hasKeys || IsListed(path) || IsTarget(path);

    // The other local actors among the peers own sockets, and peers without a session may be any service.
    private static bool HasTarget(Peer peer) => peer.IsPinged || (peer.IsSelf && peer.TakesMessages);

    private bool IsTarget(string path) => OwnTarget is { } own ? path == own : path == UsualTarget || IsOfReplica(path);

    private bool IsOfReplica(string path)
    {
        var known = replicas.Where(HasTarget).ToList();
        if (known.Find(peer => peer.IsSelf) is { } own)
            return own.Target == path;
        var votes = known.Count(peer => peer.Target == path);
        return votes > 0 && known.CountBy(peer => peer.Target!).All(other => other.Value <= votes);
    }

    private bool IsListed(string path)
    {
        foreach (var entry in settings().Session.OpenPaths)
        {
            if (entry.AsSpan() is [.. var parent, '*'] ? path.AsSpan().StartsWith(parent) : path == entry)
                return true;
        }
        return false;
    }
}
