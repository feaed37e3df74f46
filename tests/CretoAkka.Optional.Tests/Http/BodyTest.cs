using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace CretoAkka.Http.Tests;

/// <summary>A server that speaks one version of HTTP. Two failures in a row open its circuit.</summary>
public abstract class BodyTest(int version) : HttpTest
{
    protected HttpClient Client(HttpMessageHandler handler) => new(handler)
    {
        BaseAddress = Server.Address,
        DefaultRequestVersion = version == 1 ? HttpVersion.Version11 : HttpVersion.Version20,
        DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
    };

    protected abstract void Map(WebApplication app);

    private protected override Task<Server> StartServerAsync() =>
        Server.StartAsync(Map, protocols: version == 1 ? HttpProtocols.Http1 : HttpProtocols.Http2);
}
