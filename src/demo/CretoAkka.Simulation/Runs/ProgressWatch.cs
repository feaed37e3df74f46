using CretoAkka.Simulation.Clients;
using CretoAkka.Simulation.Engine;

namespace CretoAkka.Simulation.Runs;

/// <summary>
/// Where a quorum is healthy, no request waits for ever: each is answered within a bound that leaves time for a few
/// view changes in a row, each of which waits twice as long as the last.
/// </summary>
/// <remarks>
/// Where each message may take 5 s for the whole run, one client may meet more view changes than fit into the bound.
/// Then it is enough that the group answers anybody within it.
/// </remarks>
/// <param name="gateways">Their clients wait.</param>
/// <param name="agenda">The time.</param>
/// <param name="delay">How long a message may take during the whole run.</param>
internal sealed class ProgressWatch(IReadOnlyList<Gateway> gateways, Agenda agenda, TimeSpan delay)
{
    private static readonly TimeSpan Slow = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Bound = TimeSpan.FromSeconds(180);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private TimeSpan _next = Interval;
    private long _requests;
    private TimeSpan _lastRequest;

    /// <summary>Looks, if it is time.</summary>
    public void Look()
    {
        if (agenda.Now < _next)
            return;
        _next = agenda.Now + Interval;
        // A client sends its next request when the last one is answered.
        var requests = gateways.SelectMany(gateway => gateway.Clients).Sum(client => client.Timestamp);
        if (requests != _requests)
            (_requests, _lastRequest) = (requests, agenda.Now);
        if (delay >= Slow && agenda.Now - _lastRequest < Bound)
            return;
        foreach (var gateway in gateways)
        {
            foreach (var client in gateway.Clients)
            {
                ViolationException.Unless(
                    client.Request is null || agenda.Now - client.Invoked < Bound, "liveness",
                    $"{client.Id} has waited since {client.Invoked} for its request {client.Timestamp}");
            }
        }
    }
}
