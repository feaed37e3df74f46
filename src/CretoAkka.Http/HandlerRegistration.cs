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
    // The circuits to which the listed peers have been added. A later handler must not bring back a removed peer.
    private readonly ConditionalWeakTable<PeerCircuits, object> _listedIn = [];

    /// <summary>Adds a handler to the handlers of a client.</summary>
    public void AddHandler(HttpMessageHandlerBuilder client)
    {
        if (HostCircuits.Of(client.Services) is not { Clients.IsClosed: false } circuits)
            return;
        var clients = client.Services.GetRequiredService<CheckClients>();
        client.AdditionalHandlers.Add(new PeerCircuitHandler(circuits, options, ChecksOf(client.Name)));
        if (_listedIn.TryAdd(circuits, this))
            ChecksOf(clientName)?.WatchListedPeers();

        HttpHealthChecks? ChecksOf(string? name) => options.HealthCheckPath is null
            ? null
            : new(circuits, options, () => clients.Create(name ?? Options.DefaultName));
    }
}
