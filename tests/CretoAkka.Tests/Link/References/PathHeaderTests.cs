using Akka.Actor;
using CretoAkka.Tests.Support.Virtual;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Tests.References;

public sealed class PathHeaderTests : VirtualNetworkTest
{
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task The_target_of_a_peer_with_an_old_wire_version_gets_no_message_for_another_actor(int version)
    {
        Network.WireVersion = version;
        var (a, b) = Network.Pair(Peer);

        var ask = a.Circuits.GetActor(B, "/user/log").Ask("entry");
        Network.PassUntil(() => ask.IsCompleted, Ms(2000));

        var refusal = await Assert.ThrowsAsync<MessageRefusedException>(() => ask);
        Assert.Contains("older version", refusal.Message, StringComparison.Ordinal);
        Assert.Empty(b.Received.Messages);
    }

    [Theory]
    [InlineData("/user/creto")]
    [InlineData("/user/log/../replica")]
    [InlineData("/system")]
    [InlineData("/creto/a")]
    [InlineData("/user/replica and")]
    [InlineData("")]
    public void A_forged_path_reaches_nobody(string path)
    {
        var (a, b) = Joined();
        Network.Wire("a", "b").Carries = message => message is Frame { Payloads: [var only] } frame
            ? [frame with
            {
                Payloads = [only with { Manifest = only.Manifest.Replace("/user/log", path, StringComparison.Ordinal) }]
            }]
            : [message];

        a.Circuits.GetActor(B, "/user/log").Tell(Guid.Empty);
        Network.Pass(Ms(500));

        Assert.Equal(1, a.Circuits.GetMessages(B).Ledger.Exhausted);
        Assert.Empty(b.Received.Messages);
        Assert.Empty(b.Errors);
    }
}
