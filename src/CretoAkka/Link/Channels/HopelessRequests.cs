using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Gates;
using CretoAkka.Payloads;
using CretoAkka.References;
using CretoAkka.Sessions;

namespace CretoAkka.Channels;

/// <summary>
/// Tells the calls of <c>AskQuorum</c> not to wait for a failing peer whose answer can no longer come or count. Used
/// only by the circuit's actor.
/// </summary>
/// <remarks>A request that has left stays in flight until the peer is back, even if it will never be resent.</remarks>
internal sealed class HopelessRequests(
    ICircuitView view, OutboundQueue<Outgoing> queue, SenderTable senders, DropReporter drops)
{
    // The search takes too long to follow every message.
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private TimeSpan _nextSearch;

    public void GiveUp(TimeSpan now)
    {
        if (now < _nextSearch)
            return;
        _nextSearch = now + Interval;
        foreach (var ask in view.Circuit.Mode == CircuitMode.Quarantined ? senders.QuorumRequests() : [])
            AskFailures.OnGivenUp(new(ask) { IsDirectAsk = true }, $"{view.Peer.Id} is quarantined.");
        foreach (var message in queue.AllInFlight().Where(queue.IsPassed).ToList())
        {
            if (message.Item is RoutedMessage { Route: { IsOfQuorum: true } route })
                AskFailures.OnGivenUp(route, drops.WhyLost(PendingOutcome.Superseded));
        }
    }
}
