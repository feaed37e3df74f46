using Akka.Actor;
using CretoAkka.Delivery.Tests.Support;
using Confirmable = CretoAkka.Circuits.CircuitProtocol.Delivery;
using Processed = CretoAkka.Circuits.CircuitProtocol.Processed;

namespace CretoAkka.Delivery.Tests.QuorumAsks;

/// <summary>With confirmations, a node's own replica gets a request in the same form as the others.</summary>
public sealed class OwnDeliveryTests : TwoNodes
{
    private const string Hocon = """
        creto.quorum { fault-model = crash, members { a = 1, b = 1 } }
        creto.session.ack = processed

        """;

    private readonly List<object> _own = [];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_own_replica_gets_a_delivery_and_may_confirm_it_before_it_answers(bool isOwnPeer)
    {
        StartBoth(Hocon, isOwnPeer);

        var calls = Task.WhenAll(Enumerable.Range(0, 3).Select(request => A.Circuits.AskQuorum<int>(request)));
        Pass(60);

        Assert.Equal([0, 1, 2], (await calls).Select(replies => replies["a"]));
        var deliveries = _own.ConvertAll(message => Assert.IsType<Confirmable>(message));
        Assert.All(deliveries, delivery => Assert.Equal("a", delivery.Peer));
        Assert.Distinct(deliveries.Select(delivery => delivery.Number));
        Assert.All(A.Warnings, line => Assert.StartsWith("2 members tolerate no", line, StringComparison.Ordinal));
        Assert.Empty(A.DeadLetters.Messages);
    }

    [Fact]
    public void A_request_keeps_its_place_among_the_messages_to_this_node()
    {
        StartBoth(Hocon, isOwnPeer: true);

        A.Circuits.Send("a", 1);
        _ = A.Circuits.AskQuorum<int>(2);
        A.Circuits.Send("a", 3);
        Pass(1);

        Assert.Equal([1, -2, 3], _own.Select(message => message is Confirmable d ? -(int)d.Payload : (int)message));
    }

    [Fact]
    public void Without_sessions_no_replica_gets_a_delivery()
    {
        StartBoth(Hocon + "creto.session.enabled = off", isOwnPeer: false);

        _ = A.Circuits.AskQuorum<int>(7);
        Pass(1);

        Assert.Equal([7], _own);
    }

    private void StartBoth(string hocon, bool isOwnPeer)
    {
        Array.ForEach(["a", "b"], name => Network.Start(name, hocon: hocon, replica: _ => Act.On((message, context) =>
        {
            if (name == "a")
                _own.Add(message);
            if (message is not Confirmable delivery)
                return;
            context.Sender.Tell(new Processed(delivery.Peer, delivery.Number));
            context.Sender.Tell(delivery.Payload);
        })));
        Network.Introduce();
        if (isOwnPeer)
            A.Circuits.AddPeer("a", A.Replica);
        Pass(1);
    }
}
