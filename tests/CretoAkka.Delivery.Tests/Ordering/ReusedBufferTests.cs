using Akka.Actor;
using Akka.Serialization;
using CretoAkka.Delivery.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.Ordering;

/// <summary>The node a fills one buffer again and again, and sends it bare and inside two kinds of message.</summary>
[Trait("Rule", "queues")]
public sealed class ReusedBufferTests : TwoNodes
{
    private const int Count = 30;

    private static readonly MessageTraits AnyPeer = new() { Substitutable = true };

    private static readonly string Settings = $$"""
        akka.actor.serializers.raw = "{{typeof(RawSerializer).AssemblyQualifiedName}}"
        akka.actor.serialization-bindings { "{{typeof(Raw).AssemblyQualifiedName}}" = raw }
        creto.session.messages = ["{{typeof(Raw).Assembly.GetName().Name}}"]
        creto.circuit-breaker.fallback.hold-while-open = on
        """;

    private readonly byte[] _buffer = new byte[80_000]; // The last messages join a backlog, and are compacted.

    [Theory]
    [InlineData("")]
    [InlineData("b")]
    public void A_healthy_peer_gets_what_the_buffer_held_during_SendAsync(string plain)
    {
        StartNodes(plain);

        SendAll(SendAsync);

        AssertUnchangedAt("b");
    }

    [Theory]
    [InlineData("tell", "", "b")]
    [InlineData("tell", "b", "b")]
    [InlineData("broadcast", "", "b")]
    [InlineData("broadcast", "c", "c")]
    [InlineData("relay", "", "b")]
    [InlineData("substitutable", "", "b")]
    [InlineData("substitutable", "", "c")]
    [InlineData("substitutable", "b", "b")]
    [InlineData("substitutable", "c", "c")]
    [InlineData("receipt", "", "c")]
    [InlineData("async", "b", "c")]
    public void A_message_that_waits_keeps_its_bytes(string way, string plain, string receiver)
    {
        StartNodes(plain);
        A.Circuits.ForceOpen("b");
        A.Circuits.ForceOpen("c");
        Action<object> send = way switch
        {
            "tell" => message => A.Circuits.GetActor("b").Tell(message, A.Replica),
            "broadcast" => message => A.Circuits.Broadcast(message),
            "relay" => message => A.Circuits.Relay("b", message),
            "substitutable" => message => A.Circuits.Send("b", message, AnyPeer),
            "receipt" => message => A.Circuits.Supervisor.Tell(new Send("b", message, AnyPeer, true), A.Replica),
            _ => SendAsync,
        };

        SendAll(send, pause: 0.01);
        A.Circuits.Reset(receiver);

        AssertUnchangedAt(receiver);
    }

    [Fact]
    public void A_backlog_that_goes_to_a_stand_in_keeps_its_bytes()
    {
        StartNodes(plain: "");
        A.Circuits.AddPeer("absent", VirtualNode.AddressOf("absent"));
        A.Circuits.ForceOpen("b");

        SendAll(message => A.Circuits.Send("absent", message, AnyPeer), pause: 0.01);

        AssertUnchangedAt("c");
    }

    private void StartNodes(string plain) => Start(
        Settings + string.Concat(plain.Select(peer => $"\ncreto.circuit-breaker.peers.{peer}.session = off")), "abc");

    private void SendAsync(object message)
    {
        var sent = A.Circuits.SendAsync("b", message, AnyPeer).AsTask();
        Network.PassUntil(() => sent.IsCompletedSuccessfully, Seconds(5));
    }

    private void SendAll(Action<object> send, double pause = 0)
    {
        object[] forms = [_buffer, new Chunk(_buffer), new Raw(_buffer)];
        for (var i = 0; i < Count; i++, Pass(pause))
        {
            Array.Fill(_buffer, (byte)i);
            send(forms[i % forms.Length]);
        }
    }

    private void AssertUnchangedAt(string node)
    {
        var received = Network.Nodes[node].Received;
        Network.PassUntil(() => received.Messages.Count == Count, Seconds(30));
        var buffers = received.Messages.Select(m => m as byte[] ?? (m as Chunk)?.Data ?? ((Raw)m).Data);
        Assert.Equal(Enumerable.Range(0, Count), buffers.Select(bytes => (int)bytes.Distinct().Single()));
    }

    public sealed record Chunk(byte[] Data);

    public sealed record Raw(byte[] Data);

    public sealed class RawSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
    {
        public override int Identifier => 7301;

        public override string Manifest(object o) => "raw";

        public override byte[] ToBinary(object obj) => ((Raw)obj).Data;

        public override object FromBinary(byte[] bytes, string manifest) => new Raw(bytes);
    }
}
