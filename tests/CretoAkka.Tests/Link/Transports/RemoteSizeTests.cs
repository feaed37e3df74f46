using Akka.Event;
using CretoAkka.Authentication;
using CretoAkka.Core.Queues;
using CretoAkka.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Tests.Transports;

/// <summary>The largest message that is accepted passes real Akka.Remote on loopback, in every class.</summary>
[Trait("Rule", "queues")]
[Trait("Category", "Long")]
public sealed class RemoteSizeTests : RemoteNetworkTest
{
    private const int Largest = 16 * 1024 * 1024;

    // Names take room in each frame too: the sender's, the receiver's and the target's.
    private static readonly string Long = new('n', 200);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_largest_message_arrives_in_every_class_and_one_byte_more_is_refused(bool isAuthenticated)
    {
        var (nameA, nameB) = ("a" + Long, "b" + Long);
        var keys = new[] { nameA, nameB }.ToDictionary(n => n, _ => Ed25519PeerAuthenticator.CreateKeyPair());
        var known = keys.ToDictionary(k => (PeerId)k.Key, k => k.Value.PublicKey);
        using var ofA = new Ed25519PeerAuthenticator(keys[nameA].PrivateKey, known);
        using var ofB = new Ed25519PeerAuthenticator(keys[nameB].PrivateKey, known);
        var a = Node(nameA, by: isAuthenticated ? ofA : null);
        var b = Node(nameB, by: isAuthenticated ? ofB : null, target: "t" + Long);
        var target = CreateTestProbe(b, "t" + Long);
        a.Circuits.AddPeer(nameB, b.AddressOf("t" + Long));

        foreach (var of in Enum.GetValues<MessageClass>())
        {
            var message = Enumerable.Repeat((byte)(of + 5), Largest).ToArray();
            a.Circuits.Send(nameB, message, new() { Class = of });
            Assert.True(message.AsSpan().SequenceEqual(target.ExpectMsg<byte[]>(TimeSpan.FromSeconds(30))));

            a.Circuits.Supervisor.Tell(
                new Send(nameB, new byte[Largest + 1], new() { Class = of }, Receipt: true), TestActor);
            Assert.Equal(
                "A byte[] of 16777217 bytes is too large: a message has at most 16777216. Send it in smaller messages,"
                + " or raise creto.session.max-message-size on all nodes.",
                ExpectMsg<Rejected>(TimeSpan.FromSeconds(10)).Reason);
        }
        AwaitAssert(() => Assert.Equal(3, a.Circuits.GetMessages(nameB).Ledger.Delivered), TimeSpan.FromSeconds(10));
    }

    [Fact]
    public void Without_a_session_Akka_Remote_drops_what_is_larger_than_a_frame_and_logs_it()
    {
        var a = Node("a", peer: TestSettings.Peer with { Session = false });
        var b = Node("b");
        var target = CreateTestProbe(b, "target");
        a.Circuits.AddPeer("b", b.AddressOf("target"));
        a.System.EventStream.Subscribe(TestActor, typeof(Error));

        a.Circuits.Send("b", new byte[130_000]);
        a.Circuits.Send("b", "next");
        target.ExpectMsg("next", TimeSpan.FromSeconds(20));
        Assert.Equal("OversizedPayloadException", ExpectMsg<Error>(TimeSpan.FromSeconds(10)).Cause.GetType().Name);
    }
}
