using System.Runtime.CompilerServices;
using CretoAkka.Calls;
using Microsoft.Extensions.Http;

namespace CretoAkka.Http;

/// <summary>The last handler of a client. It records which request an exception of the network belongs to.</summary>
/// <remarks>
/// A handler after the <see cref="PeerCircuitHandler"/> may send requests of its own, for example to a token server.
/// Their exceptions look like those of the request to the peer.
/// </remarks>
internal sealed class RequestWitness : DelegatingHandler
{
    private static readonly ConditionalWeakTable<Exception, HttpRequestMessage> Failed = [];

    /// <summary>Adds a witness to a client, if another handler follows ours.</summary>
    public static void AddTo(HttpMessageHandlerBuilder client)
    {
        if (client.AdditionalHandlers is [.., not (PeerCircuitHandler or RequestWitness)] handlers
            && handlers.Any(static handler => handler is PeerCircuitHandler))
            handlers.Add(new RequestWitness());
    }

    /// <summary>Returns whether an exception comes from a request that went to another host.</summary>
    public static bool IsOfOtherHost(Exception? error, Uri peer) => ExceptionChain.Of(error)
        .Any(cause => Failed.TryGetValue(cause, out var request) && RequestJudge.IsRedirected(request, peer));

    /// <inheritdoc/>
    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        try
        {
            return await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
        }
        catch (HttpRequestException e)
        {
            Failed.AddOrUpdate(e, request);
            throw;
        }
    }

    /// <inheritdoc/>
    protected override HttpResponseMessage Send(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        try
        {
            return base.Send(request, cancellationToken);
        }
        catch (HttpRequestException e)
        {
            Failed.AddOrUpdate(e, request);
            throw;
        }
    }
}
