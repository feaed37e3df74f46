using CretoAkka.Simulation.Clients;
using CretoAkka.Simulation.Engine;

namespace CretoAkka.Simulation.Runs;

/// <summary>
/// Checks liveness: with a healthy quorum, every request must be answered within a time limit. The limit allows for a
/// few consecutive view changes, each with twice the previous timeout.
/// </summary>
/// <remarks>
/// If messages can take 5 s throughout the run, one request may span more view changes than fit within the limit. In
/// that case it is enough that any client gets a reply within the limit.
/// </remarks>
/// <param name="gateways">The gateways whose clients are watched.</param>
/// <param name="agenda">The virtual clock.</param>
/// <param name="delay">The maximum message delay that applies throughout the run.</param>
internal sealed class ProgressWatch(IReadOnlyList<Gateway> gateways, Agenda agenda, TimeSpan delay)
{
    private static readonly TimeSpan Slow = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Bound = TimeSpan.FromSeconds(180);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private TimeSpan _next = Interval;
    private long _requests;
    private TimeSpan _lastRequest;

    /// <summary>Checks for overdue requests, at most once per interval.</summary>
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
