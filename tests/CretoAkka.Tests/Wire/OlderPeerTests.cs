using Akka.Actor;
using CretoAkka.Payloads;
using CretoAkka.Sessions;
using CretoAkka.Tests.Detours;
using CretoAkka.Tests.Support.Virtual;
using CretoAkka.Wire;
using static CretoAkka.Circuits.CircuitProtocol;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Tests.Wire;

/// <summary>Node b answers with wire version 5, and so must get no raw bytes.</summary>
public sealed class OlderPeerTests : DetourNetworkTest
{
    private const string Messages = "creto.session.messages = [\"CretoAkka.Tests\"]";

    private static readonly CretoSerializer Serializer = new(null);

    private readonly List<Payload> _atB = [];
    private bool _isOld = true;

    [Theory]
    [InlineData(100)]
    [InlineData(200_000)]
    public void A_broadcast_has_raw_bytes_only_for_the_peers_that_read_them(int bytes)
    {
        Start(hocon: Messages, beforeMeeting: Watch);

        A.Circuits.Broadcast(Entry.Of(1, bytes));
        Network.Pass(Seconds(2));

        AssertPlainAtB([1], bytes);
        Assert.Contains(
            Network.LogOf<Frame>("a").SelectMany(sent => sent.What.Payloads),
            payload => RawBytes.AreIn(payload.Data.Span));
    }

    [Fact]
    public void Older_peers_share_the_bytes_of_a_broadcast()
    {
        Start(hocon: Messages, beforeMeeting: () =>
        {
            Watch();
            Network.Wire("a", "c").Carries = Network.Wire("a", "b").Carries;
        });

        A.Circuits.Broadcast(Entry.Of(1, 100));
        Network.Pass(Seconds(2));

        var sent = Network.LogOf<Frame>("a").SelectMany(frame => frame.What.Payloads).ToList();
        Assert.Equal(2, sent.Count);
        Assert.True(sent[0].Data.Span.Overlaps(sent[1].Data.Span) && !RawBytes.AreIn(sent[0].Data.Span));
    }

    [Fact]
    public void Messages_that_wait_or_are_in_flight_reach_a_peer_that_returns_with_the_older_version()
    {
        _isOld = false;
        Start(hocon: Messages, beforeMeeting: Watch);
        B.IsPaused = true;
        for (var number = 0; number < 300; number++)
            A.Circuits.Broadcast(Entry.Of(number, 1000));
        Network.Pass(Seconds(3));

        B.Kill();
        Network.Pass(Seconds(1));
        _isOld = true;
        _atB.Clear();
        StartNode("b", hocon: Messages);
        Network.Pass(Seconds(10));

        AssertPlainAtB(Enumerable.Range(0, 300), 1000);
        Assert.Equal((0, 0), (A.Circuits.GetMessages("b").Queued, A.Circuits.GetMessages("b").QueuedBytes));
    }

    [Fact]
    public void A_peer_that_is_upgraded_gets_raw_bytes()
    {
        Start(hocon: Messages, beforeMeeting: Watch);
        _isOld = false;
        StartNode("b", hocon: Messages);
        Network.Pass(Seconds(10));

        A.Circuits.Send("b", Entry.Of(1, 100));
        Network.Pass(Seconds(1));

        Assert.True(RawBytes.AreIn(Assert.Single(_atB).Data.Span));
    }

    [Fact]
    public void A_detour_carries_the_form_of_the_addressee_and_not_that_of_the_carrier()
    {
        Start(hocon: Messages, beforeMeeting: Watch);
        Cut();
        Network.PassUntil(() => Via == "c", Seconds(10));

        A.Circuits.Send("b", Entry.Of(1, 100));
        Network.Pass(Seconds(2));

        AssertPlainAtB([1], 100);
    }

    [Fact]
    public void A_relayed_message_has_no_raw_bytes()
    {
        Start(hocon: $"{Messages}\ncreto.session.detours = off");
        A.Circuits.Supervisor.Tell(new ForceOpen("b"));
        Network.Pass(Seconds(1));

        A.Circuits.Relay("b", Entry.Of(1, 100));
        Network.Pass(Seconds(2));

        var sent = Assert.Single(Network.LogOf<Frame>("c").SelectMany(frame => frame.What.Payloads));
        _atB.Add(((RelayedMessage)Serializer.FromBinary(sent.Data.ToArray(), sent.Manifest)).Payload);
        AssertPlainAtB([1], 100);
    }

    private void Watch() => Network.Wire("a", "b").Carries = Network.Wire("c", "b").Carries = message =>
    {
        var content = message is Detoured hop ? Serializer.FromBinary(hop.Data.ToArray(), hop.Manifest) : message;
        _atB.AddRange((content as Frame)?.Payloads ?? []);
        return [message is Hello hello && _isOld ? hello with { HighestVersion = 5 } : message];
    };

    private void AssertPlainAtB(IEnumerable<int> numbers, int bytes)
    {
        var entries = B.Received.Messages.Cast<Entry>().ToList();
        Assert.Equal(numbers, entries.Select(entry => entry.Number));
        Assert.All(entries, entry => Assert.Equal(Entry.Of(entry.Number, bytes).Data, entry.Data));
        Assert.NotEmpty(_atB);
        Assert.DoesNotContain(_atB, payload => RawBytes.AreIn(payload.Data.Span));
    }

    private sealed record Entry(int Number, byte[] Data)
    {
        public static Entry Of(int number, int bytes) =>
            new(number, [.. Enumerable.Range(number, bytes).Select(value => (byte)value)]);
    }
}
