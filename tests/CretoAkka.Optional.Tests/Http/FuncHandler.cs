namespace CretoAkka.Http.Tests;

/// <summary>
/// Another handler of the application. Its function gets the request, and a function that passes it on.
/// </summary>
internal sealed class FuncHandler(
    Func<HttpRequestMessage, Func<Task<HttpResponseMessage>>, Task<HttpResponseMessage>> handle) : DelegatingHandler
{
    protected override Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken) =>
        handle(request, () => base.SendAsync(request, cancellationToken));
}
