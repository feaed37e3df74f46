using System.Globalization;
using Akka.Actor;
using CretoAkka.Payloads;
using CretoAkka.Peers;

namespace CretoAkka.References;

/// <summary>Writes and parses the paths of the references that stand in for a peer's actors.</summary>
/// <remarks>
/// The target actor of node-2 is at <c>/creto/node-2</c>. Its other senders and its Asks are below that path, and are
/// named by their tokens. An actor that the application has named is at, for example, <c>/creto/node-2/user/log</c>. A
/// path thus holds all that is needed to make the reference again.
/// </remarks>
internal static class PeerPaths
{
    /// <summary>
    /// Returns the path for a peer's target actor. A peer that is added again has the same path with another UID.
    /// </summary>
    public static ActorPath OfTarget(Peer peer) => peer.IsSelf
        ? OfSelf(peer.Actor.Path.Parent, peer.Id)
        : OfName(peer.Actor.Path.Parent, peer.Id).WithUid(peer.Actor.Path.Uid);

    /// <summary>
    /// Returns the path for the name of this node. Its UID is fixed, so that the references from before and after the
    /// node is added as its own peer are equal. It is not 0, which a <see cref="RefusingRef"/> has.
    /// </summary>
    public static ActorPath OfSelf(ActorPath supervisor, PeerId self) => OfName(supervisor, self).WithUid(1);

    /// <summary>Returns the path of a name among the peers of a supervisor, without a UID.</summary>
    public static ActorPath OfName(ActorPath supervisor, PeerId peer) =>
        supervisor.Root / supervisor.Name / Escape(peer.Value);

    /// <summary>Returns the path for the actor or <c>Ask</c> that has a token on the peer's node.</summary>
    public static ActorPath OfSender(ActorPath target, ulong token, bool isAsk) =>
        target / string.Create(CultureInfo.InvariantCulture, $"{(isAsk ? Route.AskPrefix : "")}{token:x16}");

    /// <summary>Returns the path for the actor at a path on the peer's node. Null means the target.</summary>
    public static ActorPath OfActor(ActorPath target, string? path) =>
        path is null ? target : target / path.Split('/').Skip(1);

    /// <summary>Parses the elements of a path below <c>/creto</c>. Returns null if they name no reference.</summary>
    public static (PeerId Peer, ulong Token, bool IsAsk, string? Path)? Parse(string[] elements)
    {
        if (elements.Length == 0
            || Uri.UnescapeDataString(elements[0].Replace('~', '%')) is not { Length: <= PeerId.MaxLength } peer)
            return null;
        if (elements is not [_, var sender])
            return (peer, 0, false, elements.Length == 1 ? null : "/" + string.Join('/', elements[1..]));
        var isAsk = sender.StartsWith(Route.AskPrefix, StringComparison.Ordinal);
        var digits = sender.AsSpan(isAsk ? Route.AskPrefix.Length : 0);
        return ulong.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var token)
            && token != 0
                ? (peer, token, isAsk, null)
                : null;
    }

    // Percent-encoding, with a tilde as the mark: a selection checks its path as a URI, and rejects some combinations
    // of percent signs. A name of dots is escaped too, because ".." would mean the parent.
    private static string Escape(string name)
    {
        var escaped = Uri.EscapeDataString(name).Replace("~", "%7E", StringComparison.Ordinal).Replace('%', '~');
        return escaped.Trim('.').Length > 0 ? escaped : escaped.Replace(".", "~2E", StringComparison.Ordinal);
    }
}
