using CretoAkka.Core.Queues;
using CretoAkka.Gates;
using CretoAkka.Payloads;
using CretoAkka.Sessions;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Channels;

/// <summary>
/// Copies the counters of one peer's queue and session to <see cref="PeerCounters.MessageStats"/>, where other threads
/// can read them. Also publishes <see cref="PeerBusy"/>. Used only by the actor of the peer's circuit.
/// </summary>
internal sealed class MessageStatsPublisher(
    Peer peer, NodeContext node, OutboundQueue<Outgoing> queue, AnomalyLog anomalies)
{
    private MessageStats _published = MessageStats.Nothing;

    /// <summary>Publishes the counters if any of them has changed.</summary>
    public void Publish(SessionCounts session)
    {
        if (IsCurrent(session))
            return;
        var wasBusy = _published.IsBusy;
        peer.Counters.MessageStats = _published = Snapshot(session);
        if (_published.IsBusy != wasBusy)
            node.Publish(new PeerBusy(peer.Id, _published.IsBusy));
    }

    // Avoids allocating a snapshot after events that change no counter, such as received frames. The totals are not
    // compared, because they are the sums of the three classes.
    private bool IsCurrent(SessionCounts session) =>
        session == new SessionCounts(_published.IsEstablished, _published.Outstanding, _published.Trickled)
        && _published.Normal == queue.Stats(MessageClass.Normal)
        && _published.Critical == queue.Stats(MessageClass.Critical)
        && _published.Bulk == queue.Stats(MessageClass.Bulk)
        && _published.Anomalies.Sum == anomalies.Counts.Sum;

    private MessageStats Snapshot(SessionCounts session) => new(
        queue.Count,
        queue.Bytes,
        session.Outstanding,
        session.IsEstablished,
        anomalies.Ignored,
        queue.Ledger)
    {
        Unauthenticated = anomalies.Unauthenticated,
        Anomalies = anomalies.Counts,
        Trickled = session.SentWhileOpen,
        IsBusy = queue.IsBusy,
        Critical = queue.Stats(MessageClass.Critical),
        Normal = queue.Stats(MessageClass.Normal),
        Bulk = queue.Stats(MessageClass.Bulk),
    };
}
