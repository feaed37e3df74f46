using CretoAkka.Replicas.Signing;

namespace CretoAkka.Replicas.Tests.Signing;

public sealed class ClientNamesTests
{
    [Fact]
    public void Every_client_has_its_node_as_home()
    {
        var clients = ClientNames.Of("node-1").ToArray();

        Assert.Equal(ClientNames.PerNode, clients.Distinct().Count());
        Assert.All(clients, client => Assert.Equal("node-1", ClientNames.HomeOf(client)));
    }

    [Fact]
    public void An_unknown_client_has_no_home_node() => Assert.Equal("", ClientNames.HomeOf("stranger"));
}
