using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Signing;

namespace CretoAkka.Pbft.Clients;

/// <summary>
/// Waits for f + 1 matching replies to each request. At least one comes from a correct replica, so the result is
/// correct. Serves any number of clients, with a limit on outstanding requests. Not thread-safe.
/// </summary>
/// <param name="group">The replica group.</param>
/// <param name="verifier">Knows the keys of the replicas.</param>
/// <param name="maxAwaited">The maximum number of outstanding requests. At least 1.</param>
public sealed class ReplyCollector(ReplicaGroup group, IVerifier verifier, int maxAwaited)
{
    private readonly Dictionary<(string Client, long Timestamp), Bytes?[]> _awaited = [];

    /// <summary>How many requests are awaited.</summary>
    public int Count => _awaited.Count;

    /// <summary>
    /// Starts waiting for replies. Returns false if the limit is reached or the request is already awaited.
    /// </summary>
    public bool TryAwait(string client, long timestamp) =>
        _awaited.Count < maxAwaited && _awaited.TryAdd((client, timestamp), new Bytes?[group.Size]);

    /// <summary>
    /// Stops waiting for replies, for example when the client gives up. Returns false if the request was not awaited.
    /// </summary>
    public bool Forget(string client, long timestamp) => _awaited.Remove((client, timestamp));

    /// <summary>Handles a reply. The signature is verified last, and only if the reply could count.</summary>
    public ReplyOutcome Offer(SignedMessage message)
    {
        var replica = group.IndexOf(message.Signer);
        if (message.Message is not Reply reply || replica < 0)
            return new(ReplyUse.Invalid);
        if (!_awaited.TryGetValue((reply.Client, reply.Timestamp), out var results))
            return new(ReplyUse.NotAwaited);
        if (results[replica] is not null)
            return new(ReplyUse.Duplicate);
        if (!message.IsValid(verifier))
            return new(ReplyUse.Invalid);

        results[replica] = reply.Result;
        if (results.Count(result => result == reply.Result) <= group.MaxFaulty)
            return new(ReplyUse.Counted);
        _awaited.Remove((reply.Client, reply.Timestamp));
        return new(ReplyUse.Completed, reply.Result, reply.View);
    }
}

/// <summary>How a reply was handled.</summary>
public enum ReplyUse
{
    /// <summary>The reply was counted, but fewer than f + 1 replies match so far.</summary>
    Counted,

    /// <summary>The request is complete: f + 1 replies now match.</summary>
    Completed,

    /// <summary>The request is unknown, forgotten or already complete.</summary>
    NotAwaited,

    /// <summary>This replica has already replied to this request.</summary>
    Duplicate,

    /// <summary>The message is not a reply, comes from outside the group, or has an invalid signature.</summary>
    Invalid,
}

/// <summary>How a reply was handled, and the result if it completed a request.</summary>
/// <param name="Use">How the reply was handled.</param>
/// <param name="Result">The result that f + 1 replicas sent; empty unless completed.</param>
/// <param name="View">The view in the completing reply. Only a hint for finding the primary.</param>
public readonly record struct ReplyOutcome(ReplyUse Use, Bytes Result = default, long View = 0);
