using CretoAkka.Payloads;
using CretoAkka.Tests.Support;
using CretoAkka.Tests.Support.Virtual;
using static CretoAkka.Circuits.CircuitProtocol;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Tests.Payloads;

/// <summary>The application's own records, sent without a serializer of their own.</summary>
[Trait("Decision", "D29")]
public sealed class RecordTests : VirtualNetworkTest
{
    [Fact]
    public void A_record_that_both_nodes_know_arrives()
    {
        var (a, b) = Joined();
        a.Circuits.RegisterMessage<Vote>();
        b.Circuits.RegisterMessages(typeof(Vote).Assembly);

        a.Circuits.Send(B, new Vote(0, 7));
        Network.Pass(Ms(500));

        Assert.Equal([new Vote(0, 7)], b.Received.Messages);
        Assert.Equal(1, a.Circuits.GetMessages(B).Ledger.Delivered);
        Assert.Empty(a.Warnings);
    }

    [Fact]
    [Trait("Decision", "D21")]
    public void A_setting_names_assemblies_and_types_that_peers_may_send()
    {
        foreach (var name in (string[])["CretoAkka.Tests", typeof(Vote).FullName!])
        {
            var (a, b) = Joined(settings: With(s => s with { Messages = [name] }));
            a.Circuits.Send(B, new Vote(0, 7));
            Network.Pass(Ms(500));
            Assert.Equal([new Vote(0, 7)], b.Received.Messages);
        }
    }

    [Fact]
    public void A_record_that_this_node_does_not_know_is_refused_and_the_log_says_so_once()
    {
        var (a, b) = Joined();
        var receipts = new RecordingRef(a.System);
        for (var i = 0; i < 3; i++)
            a.Circuits.Send(B, new Vote(0, i));
        a.Circuits.Supervisor.Tell(new Send(B, new Vote(0, 7), Receipt: true), receipts);
        Network.Pass(Ms(500));

        var reason = Assert.IsType<Rejected>(Assert.Single(receipts.Messages)).Reason;
        Assert.StartsWith(
            $"{TypeNames.Of(typeof(Vote))} cannot be sent, because a registration is missing",
            reason,
            StringComparison.Ordinal);
        Assert.Equal([$"A Vote does not reach b: {reason}"], a.Warnings);
        Assert.Empty(b.Received.Messages);
    }

    [Fact]
    public void A_record_that_the_peer_does_not_know_ends_once_and_both_logs_say_why()
    {
        var (a, b) = Joined();
        a.Circuits.RegisterMessage<Vote>();
        for (var i = 0; i < 3; i++)
            a.Circuits.Send(B, new Vote(0, i));
        a.Circuits.Send(B, "known");
        Network.Pass(Ms(500));

        var ledger = a.Circuits.GetMessages(B).Ledger;
        Assert.Equal((3L, 1L, 0L), (ledger.Exhausted, ledger.Delivered, ledger.Pending));
        Assert.Equal(["known"], b.Received.Messages);
        Assert.Equal(
            [
                $"A Vote does not reach b: b does not know {typeof(Vote)} with these fields. It needs the same type, and"
                + " if another assembly has it, RegisterMessage or creto.session.messages. Its log says more.",
            ],
            a.Warnings);
        Assert.Equal(
            [
                $"A message of a is not read, {typeof(Vote)}: this node does not know the type. Add it with"
                + " RegisterMessage or creto.session.messages",
            ],
            b.Warnings);
    }

    [Fact]
    public void A_missing_target_actor_is_logged_by_the_sender()
    {
        var a = Network.Start("a", TestSettings.Of(Peer));
        Network.Start("b", TestSettings.Of(Peer));
        a.Circuits.AddPeer(B, "akka.tcp://b@b:1/user/nobody");
        a.Circuits.Send(B, "anyone?");
        Network.Pass(OpenTimeout + Ms(1000));

        Assert.Equal(
            [
                "Messages for b wait: It has no actor at /user/nobody yet. If none is there within"
                + " creto.session.delivery-timeout, they are dropped.",
                "A String does not reach b: b has no actor at /user/nobody.",
            ],
            a.Warnings);
    }

    [Fact]
    public void A_peer_of_the_first_version_gets_what_it_can_read_and_the_rest_is_refused_with_the_reason()
    {
        LetSpeakVersion1(A, B);
        var (a, b) = Network.Pair(Peer);
        a.Circuits.RegisterMessage<Vote>();
        b.Circuits.RegisterMessage<Vote>();

        a.Circuits.Send(B, new Vote(0, 1)); // The peer's wire version is not known yet.
        a.Circuits.Send(B, "known");
        Network.Pass(Ms(500));
        var receipts = new RecordingRef(a.System);
        a.Circuits.Supervisor.Tell(new Send(B, new Vote(0, 2), Receipt: true), receipts);
        Network.Pass(Ms(500));

        const string Reason =
            "b runs an older version of CretoAkka, which needs a serializer for each message. Upgrade it,"
            + " or name a serializer in akka.actor.serialization-bindings on both nodes.";
        Assert.Equal(Reason, Assert.IsType<Rejected>(Assert.Single(receipts.Messages)).Reason);
        Assert.Equal([$"A Vote does not reach b: {Reason}"], a.Warnings);
        Assert.Equal(["known"], b.Received.Messages);
        var ledger = a.Circuits.GetMessages(B).Ledger;
        Assert.Equal((2L, 1L, 1L, 0L), (ledger.Accepted, ledger.Exhausted, ledger.Delivered, ledger.Pending));
    }

    // Rewrites the traffic in both directions, so that the peer behaves like a node of wire version 1.
    private void LetSpeakVersion1(PeerId from, PeerId to)
    {
        Network.Wire(from.Value, to.Value).Carries = static message => message switch
        {
            Hello hello => [hello with { HighestVersion = 1 }],
            Frame frame => [frame with { Payloads = [.. frame.Payloads.Select(Unknown)] }],
            _ => [message],
        };
        Network.Wire(to.Value, from.Value).Carries = static message => message is Acknowledged acknowledged
            ? [acknowledged with { Acknowledgement = acknowledged.Acknowledgement with { Unreadable = default } }]
            : [message];
    }

    private static Payload Unknown(Payload payload) =>
        payload.Serializer == PayloadCodec.JsonMessage ? payload with { Serializer = 99_999 } : payload;

    private sealed record Vote(int View, int Number);
}
