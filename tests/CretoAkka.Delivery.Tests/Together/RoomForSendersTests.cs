using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Together;

/// <summary>Node a calls services, and other nodes want to be heard.</summary>
[Trait("Rule", "peers")]
public sealed class RoomForSendersTests : TwoNodes
{
    private const string Members = "creto.quorum { fault-model = crash, members { a = 1, b = 1 } }\n";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_idle_service_gives_way_to_a_new_member_but_not_to_a_stranger(bool isOverLimit)
    {
        Start(Members + "creto { circuit-breaker.max-peers = 3, quorum.max-unknown-peers = 1 }", "a");
        Call("x", "y", "z");
        var settings = A.Circuits.Settings;
        if (isOverLimit)
            A.Circuits.UpdateSettings(settings with { Peers = settings.Peers.Add("tuned", settings.Default) });

        Assert.False(IsHeard("stranger"));
        Assert.True(IsHeard("b"));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(300)]
    public void A_client_that_was_called_first_takes_the_place_of_one_that_is_gone(int failedServices)
    {
        Start(Members + "creto.quorum.max-unknown-peers = 1", "a");
        Call([.. Enumerable.Range(0, failedServices).Select(i => $"host-{i}")]);
        foreach (var service in A.Circuits.GetPeers())
            A.Circuits.ForceOpen(service.Peer);
        Assert.True(IsHeard("first"));
        Network.Nodes["first"].Kill();
        Pass(4);

        Call("second");

        Assert.True(IsHeard("second", seconds: 0.1));
        Assert.False(IsHeard("third"));
    }

    [Fact]
    public void A_service_is_heard_once_it_is_added()
    {
        Start(Members, "a");
        Call("gateway");
        Assert.False(IsHeard("gateway"));

        A.Circuits.AddPeer("gateway");

        Network.PassUntil(() => A.Received.Messages.Contains("gateway"), Seconds(30));
    }

    [Theory]
    [InlineData(Members + "creto.quorum.max-unknown-peers = 1")]
    [InlineData("creto.circuit-breaker.max-peers = 1")]
    public void Messages_to_more_names_without_an_address_than_there_are_places_are_each_refused_once(string hocon)
    {
        Start(hocon, "a");

        for (var i = 0; i < 10; i++)
            A.Circuits.Send($"name-{i}", i);
        Pass(1);

        Assert.Equal(10, A.Warnings.Count(line => line.Contains("does not reach name-", StringComparison.Ordinal)));
    }

    private void Call(params string[] services) => Assert.All(services, service => Assert.True(
        A.Circuits.ExecuteAsync(service, static _ => Task.CompletedTask).AsTask().IsCompletedSuccessfully));

    private bool IsHeard(string name, double seconds = 2)
    {
        var sender = Network.Start(name).Circuits;
        sender.AddPeer("a", VirtualNode.AddressOf("a"));
        sender.Send("a", name);
        Pass(seconds);
        return A.Received.Messages.Contains(name);
    }
}
