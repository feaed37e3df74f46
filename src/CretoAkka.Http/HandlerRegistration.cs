using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Http;
using Microsoft.Extensions.Options;

namespace CretoAkka.Http;

/// <summary>
/// Creates the handlers of one call of <see cref="PeerCircuitHttpExtensions.AddPeerCircuitHandler"/>. The factory asks
/// for a new handler every few minutes. Thread-safe.
/// </summary>
/// <param name="options">The options of the handlers.</param>
/// <param name="clientName">The name of the client, or null if the handler is in the defaults of all clients.</param>
internal sealed class HandlerRegistration(PeerCircuitHandlerOptions options, string? clientName)
{
    // The hosts to which the listed peers have been added. A later handler must not bring back a removed peer.
    private readonly ConditionalWeakTable<HostCircuits, object> _listedIn = [];

    /// <summary>Adds a handler to the handlers of a client.</summary>
    public void AddHandler(HttpMessageHandlerBuilder client)
    {
        var host = client.Services.GetRequiredService<HostCircuits>();
        var (clients, name) = (client.Services.GetRequiredService<CheckClients>(), client.Name);
        client.AdditionalHandlers.Add(new PeerCircuitHandler(host, options, circuits => ChecksOf(circuits, name)));
        if (_listedIn.TryAdd(host, this))
            host.WhenFound(circuits => ChecksOf(circuits, clientName)?.WatchListedPeers());

        HttpHealthChecks? ChecksOf(PeerCircuits circuits, string? name) =>
            options.HealthCheckPath is null || circuits.Clients.IsClosed
                ? null
                : new(circuits, options, () => clients.Create(name ?? Options.DefaultName));
    }
}
