using System.Net;
using CretoAkka.Node.Tests.Demo;

namespace CretoAkka.Replicas.Tests.Http;

[Collection("process")]
[Trait("Category", "Release")]
public sealed class RouteTests(RunningNodes nodes) : IClassFixture<RunningNodes>
{
    [Fact]
    public async Task The_address_of_a_node_leads_to_its_page()
    {
        using var answer = await nodes.Http.GetAsync(nodes.Url("node-1", "/"));

        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        Assert.StartsWith("/circuits", answer.RequestMessage!.RequestUri!.AbsolutePath, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(8192, true, HttpStatusCode.NoContent)]
    [InlineData(8193, true, HttpStatusCode.RequestEntityTooLarge)]
    [InlineData(9000, true, HttpStatusCode.RequestEntityTooLarge)]
    [InlineData(9000, false, HttpStatusCode.RequestEntityTooLarge)]
    public async Task A_value_is_stored_whole_or_not_at_all(int bytes, bool isStreamed, HttpStatusCode status)
    {
        await nodes.PutAsync("node-1", "document", "precious");
        var (url, value) = (nodes.Url("node-1", "/kv/document"), new string('x', bytes));
        using var request = new HttpRequestMessage(HttpMethod.Put, url) { Content = new StringContent(value) };
        request.Headers.TransferEncodingChunked = isStreamed;

        using var answer = await nodes.Http.SendAsync(request);

        Assert.Equal(status, answer.StatusCode);
        Assert.Equal(answer.IsSuccessStatusCode ? value : "precious", await nodes.Http.GetStringAsync(url));
    }
}
