using Akka.Actor;
using Akka.Dispatch.SysMsg;
using CretoAkka.Sessions;
using CretoAkka.Tests.Support;
using CretoAkka.Transports;
using Google.Protobuf;

namespace CretoAkka.Tests.Transports;

/// <summary>The messages that <see cref="RemoteFilter"/> admits and refuses, over real Akka.Remote.</summary>
[Trait("Rule", "failure-detection")]
[Trait("Category", "Long")]
public class RemoteFilterTests : RemoteNetworkTest
{
    private const string Filter = """
        akka.remote {
          untrusted-mode = on
          trusted-selection-paths = ["/user/near", "/user/echo"]
          adapters.creto = "CretoAkka.Sessions.RemoteFilter,CretoAkka"
          dot-netty.tcp.applied-adapters = ["creto"]
        }
        """;

    [Fact]
    public void No_message_of_another_node_ends_or_halts_an_actor()
    {
        var (a, b) = (Node("a", more: Filter), Node("b"));
        var near = CreateTestProbe(a, "near");
        b.Circuits.AddPeer("a", a.AddressOf("near"));
        var direct = (IInternalActorRef)((ExtendedActorSystem)b.System).Provider.ResolveActorRef(a.AddressOf("near"));

        foreach (var end in new object[] { Kill.Instance, PoisonPill.Instance })
        {
            b.System.ActorSelection(a.AddressOf("near")).Tell(end);
            direct.Tell(end);
        }
        direct.SendSystemMessage(new Suspend());
        direct.SendSystemMessage(new Terminate());
        b.Circuits.Send("a", "behind it");

        near.ExpectMsg("behind it", TimeSpan.FromSeconds(20));
    }

    [Fact]
    public async Task Questions_to_trusted_actors_and_their_answers_get_in_and_other_actors_hear_nothing()
    {
        var (a, b) = (Node("a", more: Filter), Node("b", more: Filter));
        a.System.ActorOf(Props.Create(() => new Echo()), "echo");
        var hidden = CreateTestProbe(a, "hidden");
        var provider = ((ExtendedActorSystem)b.System).Provider;

        provider.ResolveActorRef(a.AddressOf("hidden")).Tell("unheard");
        var byPath = await b.System.ActorSelection(a.AddressOf("echo")).Ask<string>("one", TimeSpan.FromSeconds(20));
        var byReference = await provider.ResolveActorRef(a.AddressOf("echo"))
            .Ask<string>("two", TimeSpan.FromSeconds(20));

        Assert.Equal(("one", "two"), (byPath, byReference));
        Assert.False(hidden.HasMessages);
    }

    [Fact]
    public void A_message_is_judged_by_what_akka_reads()
    {
        var rules = new InboundRules((ExtendedActorSystem)Sys);
        var temp = Field(1, "akka.tcp://a@127.0.0.1:1/temp/creto"u8);
        var other = Field(1, "akka.tcp://a@127.0.0.1:1/user/other"u8);

        Assert.Null(rules.WhyRefused(Message(Field(1, temp), Field(2, Payload(17)))));
        Assert.Contains("/user/other", rules.WhyRefused(Message(Field(1, other), Field(2, Payload(17)))), Is);
        Assert.Contains("serializer 16 ", rules.WhyRefused(Message(Field(1, temp), Field(2, Payload(16)))), Is);
        Assert.Contains("serializer -5 ", rules.WhyRefused(Message(Field(1, temp), Field(2, Payload(-5)))), Is);
        // Akka would merge the two fields, and the last value would win.
        Assert.NotNull(rules.WhyRefused(Message(Field(1, temp), Field(1, other), Field(2, Payload(17)))));
        Assert.NotNull(rules.WhyRefused(Message(Field(1, temp), Field(2, [.. Payload(17), .. Payload(16)]))));
        // Akka reads 32 bits of a field's number.
        Assert.NotNull(rules.WhyRefused([0x8a, 0x80, 0x80, 0x80, 0x10, .. Message(Field(1, temp))[1..]]));
    }

    [Fact]
    public void A_message_for_the_protobuf_serializer_must_name_a_protobuf_type()
    {
        var rules = new InboundRules((ExtendedActorSystem)Sys);
        var temp = Field(1, Field(1, "akka.tcp://a@127.0.0.1:1/temp/creto"u8));
        byte[] good = [.. Payload(2), .. Field(3, "Google.Protobuf.WellKnownTypes.Empty, Google.Protobuf"u8)];
        byte[] bad = [.. Payload(2), .. Field(3, "System.Text.StringBuilder, System.Private.CoreLib"u8)];

        Assert.Null(rules.WhyRefused(Message(temp, Field(2, good))));
        Assert.Contains("names a type", rules.WhyRefused(Message(temp, Field(2, bad))), Is);
        Assert.Contains(
            "names a type", rules.WhyRefused(Message(temp, Field(2, [.. Field(1, Field(1, bad)), 0x10, 6]))), Is);
        Assert.Contains("serializer 4711 ", rules.WhyRefused(Message(temp, Field(2, Payload(4711)))), Is);
    }

    [Fact]
    public void No_bytes_do_harm()
    {
        var rules = new InboundRules((ExtendedActorSystem)Sys);
        var whole = Message(Field(1, Field(1, "akka.tcp://a@127.0.0.1:1/temp/creto"u8)), Field(2, Payload(17)));
        var random = new Random(1);

        for (var length = 0; length < whole.Length; length++)
        {
            rules.WhyRefused(whole.AsSpan(0, length));
            for (var i = 0; i < 100; i++)
            {
                var changed = (byte[])whole.Clone();
                changed[length] = (byte)random.Next(256);
                changed[random.Next(whole.Length)] = (byte)random.Next(256);
                rules.WhyRefused(changed);
            }
        }
    }

    private static StringComparison Is => StringComparison.Ordinal;

    private static byte[] Message(params byte[][] envelope) =>
        Field(1, Field(2, envelope.SelectMany(field => field).ToArray()));

    private static byte[] Payload(int serializer) => [.. Field(1, "text"u8), .. Write(output =>
    {
        output.WriteTag(2, WireFormat.WireType.Varint);
        output.WriteInt32(serializer);
    })];

    private static byte[] Field(int number, ReadOnlySpan<byte> content)
    {
        var bytes = ByteString.CopyFrom(content);
        return Write(output =>
        {
            output.WriteTag(number, WireFormat.WireType.LengthDelimited);
            output.WriteBytes(bytes);
        });
    }

    private static byte[] Write(Action<CodedOutputStream> write)
    {
        using var stream = new MemoryStream();
        using (var output = new CodedOutputStream(stream, leaveOpen: true))
            write(output);
        return stream.ToArray();
    }

    private sealed class Echo : ReceiveActor
    {
        public Echo() => Receive<string>(text => Sender.Tell(text));
    }
}

/// <summary>The same tests on the socket transport.</summary>
public sealed class RemoteFilterOnSocketsTests : RemoteFilterTests
{
    protected override string Transport =>
        $"akka.remote.dot-netty.tcp.transport-class = \"{typeof(Sockets.SocketTransport).AssemblyQualifiedName}\"";
}
