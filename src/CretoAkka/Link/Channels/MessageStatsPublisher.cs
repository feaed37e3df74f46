using CretoAkka.Core.Queues;
using CretoAkka.Payloads;
using CretoAkka.Peers;
using CretoAkka.Sessions;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Channels;

/// <summary>
/// Copies the counters of one peer's queue and session to <see cref="PeerCounters.MessageStats"/>, where other threads
/// can read them. Also publishes <see cref="PeerBusy"/>. Used only by the actor of the peer's circuit.
/// </summary>
internal sealed class MessageStatsPublisher(
    Peer peer, NodeContext node, OutboundQueue<Outgoing> queue, AnomalyCounts anomalies)
{
    private bool _wasBusy;

    /// <summary>Publishes the counters. Allocates nothing.</summary>
    public void Publish(SessionCounts session)
    {
        peer.Counters.Publish(new(
            queue.Stats(MessageClass.Critical),
            queue.Stats(MessageClass.Normal),
            queue.Stats(MessageClass.Bulk),
            session,
            anomalies.Counts,
            queue.IsBusy));
        if (queue.IsBusy != _wasBusy)
            node.Publish(new PeerBusy(peer.Id, _wasBusy = queue.IsBusy));
    }
}
