using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Http;
using Microsoft.Extensions.Options;

namespace CretoAkka.Http;

/// <summary>
/// Creates the handlers of one call of <see cref="PeerCircuitHttpExtensions.AddPeerCircuitHandler"/>. The factory asks
/// for a new handler every few minutes. Thread-safe.
/// </summary>
internal sealed class HandlerRegistration(PeerCircuitHandlerOptions options)
{
    /// <summary>Adds a handler to the handlers of a client.</summary>
    public void AddHandler(HttpMessageHandlerBuilder client)
    {
        if (HostCircuits.Of(client.Services) is not { Clients.IsClosed: false } circuits)
            return;
        var factory = client.Services.GetRequiredService<IHttpMessageHandlerFactory>();
        var name = client.Name ?? Options.DefaultName;
        client.AdditionalHandlers.Add(new PeerCircuitHandler(circuits, options, () => factory.CreateHandler(name)));
    }
}
