using System.Runtime.InteropServices;
using Akka.Actor;
using CretoAkka.Payloads;
using CretoAkka.Tests.Support.Virtual;
using CretoAkka.Sessions;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Tests.Payloads;

/// <summary>A message for several peers is serialized once.</summary>
public sealed class SerializeOnceTests : VirtualNetworkTest
{
    [Fact]
    public void A_broadcast_is_written_once_however_many_peers_it_is_for()
    {
        var (a, b) = Joined();
        for (var i = 0; i < 5; i++)
            a.Circuits.AddPeer($"away-{i}", VirtualNode.AddressOf($"away-{i}"));
        Network.Settle();

        var message = new Counted();
        a.Circuits.Broadcast(message);
        Network.PassUntil(() => b.Received.Messages.Count == 1, OpenTimeout);

        Assert.Equal(1, message.TimesWritten);
        Assert.Equal(1, a.Circuits.GetMessages("away-4").Queued);
        Assert.IsType<Counted>(b.Received.Messages.Single());
    }

    [Fact]
    public void An_unserializable_broadcast_is_tried_only_once()
    {
        var (a, _) = Joined();
        a.Circuits.AddPeer("away", VirtualNode.AddressOf("away"));
        var message = new Counted { Fails = true };

        a.Circuits.Broadcast(message);
        Network.Settle();

        Assert.Equal(1, message.TimesWritten);
        Assert.Equal(0, a.Circuits.GetMessages("away").Ledger.Accepted);
    }

    [Fact]
    public void A_copy_of_a_broadcast_with_another_payload_is_serialized_separately()
    {
        var (a, b) = Joined();
        var writing = new SerializeOnce(new PayloadCodec((ExtendedActorSystem)a.System, 1_000), "of all");

        a.Circuits.Supervisor.Tell(
            new Send(B, "of all") { SerializeOnce = writing } with { Payload = "of one" }, ActorRefs.NoSender);
        Network.PassUntil(() => b.Received.Messages.Count == 1, OpenTimeout);

        Assert.Equal("of one", b.Received.Messages.Single());
    }

    [Fact]
    public void An_object_that_is_told_to_several_peers_is_serialized_once_and_anew_when_it_is_told_later()
    {
        using var network = new VirtualNetwork { Seed = 1 };
        var nodes = "abcd".Select(name => network.Start($"{name}")).ToList();
        network.Introduce();
        network.Pass(Seconds(2));
        var (a, entry) = (nodes[0].Circuits, new byte[100_000]);

        a.GetActor("b").Tell(entry);
        a.Send("c", entry);
        network.Settle();
        entry[0] = 1;
        a.GetActor("d").Tell(entry);
        a.Send("c", entry);
        network.Pass(Ms(200));

        Assert.Equal(
            [[0], [0, 1], [1]], nodes.Skip(1).Select(n => n.Received.Messages.Select(m => (int)((byte[])m)[0])));
        var arrays = network.LogOf<SessionProtocol.Frame>("a").SelectMany(frame => frame.What.Payloads)
            .Select(part => MemoryMarshal.TryGetArray(part.Data, out var bytes) ? bytes.Array : null);
        Assert.Equal(2, arrays.Distinct().Count());
    }

    [Fact]
    public void A_message_that_is_sent_twice_is_serialized_twice()
    {
        var (a, _) = Joined();
        var message = new Counted();
        a.Circuits.Send(B, message);
        a.Circuits.Send(B, message);
        Network.Settle();

        Assert.Equal(2, message.TimesWritten);
    }

    [Fact]
    public void An_unregistered_broadcast_is_queued_for_a_plain_peer_but_refused_for_a_session()
    {
        var (a, b) = Joined();
        var plain = new RecordingRef(a.System);
        a.Circuits.AddPeer("plain", plain);
        a.Circuits.ForceOpen("plain", overrideBudget: true);
        Network.Settle();

        a.Circuits.Broadcast(new Unregistered());
        Network.Settle();

        Assert.Equal(1, a.Circuits.GetMessages("plain").Queued);
        Assert.Equal(0, a.Circuits.GetMessages(B).Ledger.Accepted);
        Assert.Empty(b.Received.Messages);
    }

    private sealed class Counted : IWritten
    {
        private int _timesWritten;

        public int TimesWritten => _timesWritten;

        public bool Fails { get; init; }

        public string Text
        {
            get
            {
                _timesWritten++;
                return Fails ? throw new NotSupportedException("no text") : "text";
            }
        }
    }

    private sealed record Unregistered;
}
