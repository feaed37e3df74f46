using Microsoft.Extensions.Http;
using Microsoft.Extensions.Http.Logging;

namespace CretoAkka.Http;

/// <summary>Leads health checks past the factory's loggers. It must be the first filter, to see them all.</summary>
internal sealed class CheckLogFilter : IHttpMessageHandlerBuilderFilter
{
    public Action<HttpMessageHandlerBuilder> Configure(Action<HttpMessageHandlerBuilder> next) => client =>
    {
        next(client);
        var handlers = client.AdditionalHandlers;
        for (var i = handlers.OfType<PeerCircuitHandler>().Any() ? handlers.Count - 1 : -1; i >= 0; i--)
        {
            if (handlers[i].GetType().Namespace == typeof(LoggingHttpMessageHandler).Namespace)
                handlers.Insert(i, new Bypass(handlers[i]));
        }
    };

    private sealed class Bypass(DelegatingHandler logger) : DelegatingHandler
    {
        private HttpMessageInvoker AfterLogger => field ??= new(logger.InnerHandler!, disposeHandler: false);

        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken) => HttpCheckRun.Of(request) is null
                ? base.SendAsync(request, cancellationToken)
                : AfterLogger.SendAsync(request, cancellationToken);
    }
}
