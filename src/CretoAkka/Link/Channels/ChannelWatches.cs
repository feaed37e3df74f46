using CretoAkka.Peers;
using CretoAkka.References;
using CretoAkka.Sessions.Inbound;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Channels;

/// <summary>
/// Connects the watches between this node and one peer, in both directions, to the peer's queue. Used only by the
/// circuit's actor.
/// </summary>
internal sealed class ChannelWatches(Peer peer, SendQueue queue) : IWatchListener
{
    public PeerWatches OnPeer { get; } = new(queue.Process, queue.Notices);

    /// <summary>Whether a session with the peer is needed, to send a notice or to learn of a restart.</summary>
    public bool NeedsSession => !OnPeer.IsEmpty || !queue.Notices.IsEmpty;

    /// <summary>Tells the peer that a sender of this node has ended, after that sender's last messages.</summary>
    public void Report(TokenEnded ended) => queue.Notices.Report(ended, after: queue.CountOffered());

    /// <summary>Queues the notices that may leave now. Call it only while the session works.</summary>
    public void QueueNotices()
    {
        var before = queue.Messages.Ledger.Overflowed;
        while (queue.Messages.Ledger.Overflowed == before
            && queue.Notices.Take(queue.Process.Answering, queue.Messages) is var (notice, route))
            queue.Add(new Send(peer.Id, notice) { Route = route }, MessageTraits.Default, null, localTarget: null);
    }

    /// <inheritdoc/>
    public void OnSenderEnded(ulong token) => OnPeer.End(token);

    /// <inheritdoc/>
    public void OnSessionEnded() => OnPeer.EndGone();

    /// <inheritdoc/>
    public bool TryReport(TokenEnded ended)
    {
        if (queue.Notices.IsFull)
            return false;
        Report(ended);
        return true;
    }
}
