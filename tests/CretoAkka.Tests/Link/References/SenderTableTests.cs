using Akka.Actor;
using Akka.TestKit.Xunit2;
using CretoAkka.Gates;
using CretoAkka.Payloads;
using CretoAkka.References;
using CretoAkka.Tests.Support;
using CsCheck;

namespace CretoAkka.Tests.References;

/// <summary>The tokens of senders, and the envelopes that carry them.</summary>
[Trait("Rule", "replies")]
public sealed class SenderTableTests : TestKit
{
    private readonly CircuitGate _gate = new("b", TestSettings.Peer, new(TimeProvider.System), null, null);
    private readonly SenderTable _table;
    private readonly PayloadCodec _codec;
    private ulong _tokens;

    public SenderTableTests()
    {
        _gate.Peer.Actor = TestActor;
        _codec = new((ExtendedActorSystem)Sys, maxBytes: 1000);
        _table = new(_gate.Peer, () => ++_tokens, new(TimeProvider.System), isOpen: _ => true);
    }

    private int Senders => PrivateField.CountOf(_table, "_byToken");

    [Fact]
    public void An_actor_is_forgotten_when_it_stops()
    {
        var actor = Sys.ActorOf(Props.Empty);
        var token = TokenOf(actor);
        Assert.Equal((token, actor), (TokenOf(actor), _table.ResolveRecipient(token)));

        Sys.Stop(actor);
        _table.Remove(ExpectMsg<SenderEnded>(TimeSpan.FromSeconds(20)).Sender);

        Assert.Equal((0, null), (Senders, _table.ResolveRecipient(token)));
    }

    [Fact]
    public void A_table_that_is_cleared_no_longer_watches_its_senders()
    {
        var actor = Watch(Sys.ActorOf(Props.Empty)); // Akka ignores the Unwatch of an actor's only watcher.
        TokenOf(actor);

        _table.Clear();
        Sys.Stop(actor);

        ExpectTerminated(actor, TimeSpan.FromSeconds(20));
        Assert.False(HasMessages);
    }

    [Fact]
    public async Task An_ask_is_forgotten_when_it_ends()
    {
        var ask = TestActor.Ask("question");
        ExpectMsg("question");
        _table.ResolveRecipient(TokenOf(LastSender)).Tell("answer");

        await ask;

        await AwaitAssertAsync(() => Assert.Equal(0, Senders), TimeSpan.FromSeconds(20));
    }

    [Fact]
    public void A_forwarded_sender_that_sends_again_is_not_the_first_to_be_forgotten()
    {
        var (active, idle) = (TokenOf(Forwarded(1, isAsk: false)), TokenOf(Forwarded(2, isAsk: false)));

        TokenOf(Forwarded(1, isAsk: false));
        for (var i = 3UL; i <= SenderTable.MaxUnwatched + 1; i++)
            TokenOf(Forwarded(i, isAsk: false));

        Assert.NotNull(_table.ResolveRecipient(active));
        Assert.Null(_table.ResolveRecipient(idle));
    }

    [Fact]
    public void A_forwarded_ask_is_forgotten_with_its_reply()
    {
        var token = TokenOf(Forwarded(7, isAsk: true));

        Assert.NotNull(_table.ResolveRecipient(token));
        Assert.Equal(0, Senders);
    }

    [Fact]
    public void Forwarded_senders_are_bounded_and_displace_no_actor_of_this_node()
    {
        var own = TokenOf(TestActor);

        for (var token = 1UL; token <= 2 * SenderTable.MaxUnwatched; token++)
            TokenOf(Forwarded(token, isAsk: false));

        Assert.Equal(SenderTable.MaxUnwatched + 1, Senders);
        Assert.Equal(TestActor, _table.ResolveRecipient(own));
    }

    [Fact]
    public void The_envelope_keeps_its_bytes() => Assert.Equal(
        ("AQAAAAAAAAACAAAAAAAAAAMAAAAAAAAAEQAAAAEAS", 0xaf63dc4c8601ec8c),
        (new RouteEnvelope(17, From: 1, FromPath: 2, To: 3, IsAsk: true).Write("S"), RouteEnvelope.HashOf("a")));

    [Fact]
    public void Any_manifest_is_an_envelope_or_none() =>
        Gen.OneOf(Gen.String[0, 60], Gen.String[Gen.Char["AZaz09-_= \n"], 38, 44]).Seeded().Sample(
            manifest => RouteEnvelope.Read(manifest) is not { } read || read.Manifest == manifest[40..],
            iter: RandomRuns.Of(2_000));

    private PeerRef Forwarded(ulong token, bool isAsk) =>
        PeerRef.SenderOf(
            _gate, _codec, new(Sys, new(TimeProvider.System), _ => { }), new(0, token, 0, 0, isAsk), isProven: false);

    private ulong TokenOf(IActorRef sender)
    {
        var wrapped = _table.Wrap(new Outgoing(17, "S", default, "text"), new Route(sender));
        return RouteEnvelope.Read(RoutedMessage.HeaderOf(wrapped).Manifest)!.Value.Envelope.From;
    }
}
