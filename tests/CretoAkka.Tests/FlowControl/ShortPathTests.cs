using Akka.Actor;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Peers;
using CretoAkka.Tests.Support.Virtual;
using static CretoAkka.Circuits.CircuitProtocol;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Tests.FlowControl;

[Trait("Rule", "queues")]
public sealed class ShortPathTests : IDisposable
{
    private readonly List<object> _handled = [];

    public static IEnumerable<object[]> Ways =>
        from way in "Tell Send Broadcast SendAsync Ask AskQuorum path critical key command".Split(' ')
        from hasKeys in (bool[])[false, true]
        select new object[] { way, hasKeys };

    private VirtualNetwork Network { get; } = new() { Seed = 1 };

    private VirtualNode A => Network.Nodes["a"];

    private VirtualNode B => Network.Nodes["b"];

    private MessageStats Stats => A.Circuits.GetMessages("b");

    private bool IsOpen => A.Circuits.GetState("b") == CircuitState.Open;

    private IEnumerable<int> Numbers => B.Received.Messages.OfType<int>();

    public void Dispose() => Network.Dispose();

    [Theory]
    [MemberData(nameof(Ways))]
    public void Each_way_to_send_takes_the_short_path_and_so_do_the_replies(string way, bool hasKeys)
    {
        Start(replica: Echo(), hasKeys: hasKeys);
        B.System.ActorOf(Echo(), "other");
        var (a, next) = (A.Circuits, 0);
        var caller = A.System.ActorOf(On((message, context) =>
        {
            if (message is Action<IActorRef> send)
                send(context.Self);
        }));

        Pass(1, () => caller.Tell(new Action<IActorRef>(self => SendBy(way, a, next++, self))));
        Drain();

        Assert.Equal(Enumerable.Range(0, 100), _handled.Cast<int>());
        foreach (var counters in (PeerCounters[])[CountersOf(A, "b"), CountersOf(B, "a")])
        {
            // The others carry a marker.
            Assert.InRange(counters.ShortSends, 80, 100);
            Assert.InRange(counters.ShortReceives, 80, 200);
        }
    }

    [Fact]
    public void Messages_that_wait_together_share_frames_within_the_limits_of_a_frame()
    {
        Start();
        Send(0, 1);
        var logged = Network.Log.Count;

        Send(1, 300);
        Drain();

        // In real time, a frame also ends after a millisecond.
        var frames = Network.Log.Skip(logged).Select(entry => entry.What).OfType<Frame>();
        Assert.Equal([128, 128, 44], frames.Select(frame => frame.Payloads.Length).Where(count => count > 0));
        Assert.Equal(300, CountersOf(A, "b").ShortSends);
    }

    [Fact]
    public void A_burst_beyond_the_window_waits_and_keeps_its_order_also_through_two_outages()
    {
        Start();
        for (var (round, next) = (0, 0); round < 2; round++, next += 6_000)
        {
            Send(next, 1);
            Send(next + 1, 5_000);
            Assert.InRange(Stats.Outstanding, 1_000, 4_000);
            Network.Wire("a", "b").IsCut = true;
            Network.PassUntil(() => IsOpen, Seconds(5));
            Send(next + 5_001, 500);
            Network.Wire("a", "b").IsCut = false;
            Drain();
            var passed = CountersOf(A, "b").ShortSends;
            Send(next + 5_501, 1);
            Send(next + 5_502, 498);
            Drain();
            Assert.InRange(CountersOf(A, "b").ShortSends - passed, 490, 499);
            Pass(2);
        }

        Assert.Equal(Enumerable.Range(0, 12_000), Numbers);
    }

    [Fact]
    public void A_message_that_has_passed_leaves_although_only_a_message_of_Akka_follows_it()
    {
        Start();
        Send(0, 1);

        A.Circuits.Send("b", 1);
        A.Circuits.Parts.Peers.Find("b")!.Peer.Actor.Tell(new Identify(null), ActorRefs.Nobody);
        Pass(0.03);

        Assert.Equal([0, 1], Numbers);
    }

    [Fact]
    public void No_message_passes_a_circuit_that_was_opened_before_it_was_sent()
    {
        Start("creto.circuit-breaker.fallback.hold-while-open = on");
        Send(0, 1);
        Send(1, 2);

        A.Circuits.ForceOpen("b");
        Send(3, 5);
        Pass(1);

        Assert.Equal([0, 1, 2], Numbers);
        Assert.Equal(5, Stats.Queued);
    }

    [Fact]
    public void An_older_version_does_not_follow_a_newer_one_that_is_in_flight()
    {
        Start();
        Send(0, 1);

        foreach (var version in (int[])[5, 4, 6])
            A.Circuits.Send("b", version, new() { SupersedeKey = "vote", Version = version });
        Drain();

        Assert.Equal([0, 5, 6], Numbers);
        Assert.Equal((3, 1), (Stats.Ledger.Delivered, Stats.Ledger.Superseded));
    }

    [Fact]
    public void A_message_that_cannot_be_serialized_fails_its_Ask_and_no_other_message()
    {
        Start();
        Send(0, 1);

        A.Circuits.Send("b", 1);
        var ask = A.Circuits.GetActor("b").Ask<int>(new Unwritable());
        Send(2, 1);
        Network.PassUntil(() => ask.IsCompleted && Stats.Ledger.Pending == 0, Seconds(1));

        Assert.IsType<MessageRefusedException>(ask.Exception!.InnerException);
        Assert.Equal([0, 1, 2], Numbers);
        Assert.Empty(A.Errors);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(30)]
    [InlineData(60)]
    public void A_hang_under_load_opens_the_circuit_within_two_timeouts(int phase)
    {
        Start(replica: Echo());
        Exchange(2 + (phase / 1000.0));

        B.IsPaused = true;
        var began = Network.Now;
        Network.PassUntil(() => IsOpen, Seconds(2), () => Send(0, 1));

        Assert.InRange((Network.Now - began).TotalSeconds, 0.8, 0.93);
    }

    [Fact]
    public void A_request_that_was_answered_under_load_does_not_reach_the_next_process()
    {
        Start(replica: Echo());
        var sent = Exchange(0.5);
        Network.PassUntil(() => A.Received.Messages.Count == sent, Seconds(1));

        B.Kill();
        Network.Start("b");
        Network.Introduce();
        Send(-1, 1);
        Drain();

        Assert.Equal([-1], Numbers);
    }

    [Fact]
    public void The_counters_of_a_busy_peer_never_hide_all_messages_in_flight_and_catch_up_within_25_ms()
    {
        Start(replica: Echo());
        var sent = Exchange(0.3, () => Assert.NotEqual(0, Stats.Outstanding));

        Pass(0.025);

        Assert.Equal((sent, sent, 0), (Stats.Ledger.Accepted, Stats.Ledger.Delivered, Stats.Outstanding));
    }

    [Fact]
    public void The_acknowledgements_of_large_requests_ride_on_their_replies()
    {
        Start(replica: Echo());
        Exchange(0.2, payload: new byte[20_000]);
        var logged = Network.Log.Count;

        Exchange(0.2, payload: new byte[20_000], burst: 2);

        var answers = Network.Log.Skip(logged).Where(entry => entry.Node == "b").Select(entry => entry.What).ToList();
        Assert.InRange(answers.OfType<Acknowledged>().Count(), 0, answers.OfType<Frame>().Count() / 20);
    }

    private static PeerCounters CountersOf(VirtualNode node, PeerId peer) =>
        node.Circuits.Parts.Peers.Find(peer)!.Peer.Counters;

    private static void SendBy(string way, PeerCircuits a, int number, IActorRef self)
    {
        Action send = way switch
        {
            "Tell" => () => a.GetActor("b").Tell(number),
            "Send" => () => a.Send("b", number),
            "Broadcast" => () => a.Broadcast(number),
            "SendAsync" => () => _ = a.SendAsync("b", number).AsTask(),
            "Ask" => () => _ = a.GetActor("b").Ask<int>(number),
            "AskQuorum" => () => _ = a.AskQuorum<int>(number, new() { Among = ["b"] }),
            "path" => () => a.GetActor("b", "/user/other").Tell(number),
            "critical" => () => a.Send("b", number, new() { Class = MessageClass.Critical }),
            "key" => () => a.Send("b", number, new() { SupersedeKey = "vote", Lane = "log", Expiry = Seconds(1) }),
            _ => () => a.GetActor("b").Tell(new Send("b", number), self),
        };
        send();
    }

    private Props Echo() => On((message, context) =>
    {
        _handled.Add(message);
        context.Sender.Tell(message is byte[] bytes ? bytes.Length : message);
    });

    private static Props On(Action<object, IActorContext> handle) => Props.Create(() => new Act(handle));

    private void Start(string hocon = "", Props? replica = null, bool hasKeys = false)
    {
        Network.Authenticators = name => hasKeys ? AuthenticNetworkTest.Of(name) : null;
        Network.Start("a", hocon: hocon);
        Network.Start(
            "b",
            hocon: "creto.session.open-paths = [/user/replica, /user/other]",
            replica: replica is null ? null : _ => replica);
        Network.Wire("a", "b").Latency = Network.Wire("b", "a").Latency = Seconds(0.0001);
        Network.Introduce();
        Pass(3);
    }

    private void Pass(double seconds, Action? each = null) => Network.Pass(Seconds(seconds), each);

    private void Drain() => Network.PassUntil(() => Stats.Ledger.Pending == 0, Seconds(30));

    private void Send(int from, int count)
    {
        for (var i = from; i < from + count; i++)
            A.Circuits.Send("b", i);
        Network.Settle();
    }

    // Sends a request every half millisecond, and returns their number.
    private int Exchange(double seconds, Action? afterSending = null, object? payload = null, int burst = 1)
    {
        var sent = 0;
        for (var end = Network.Now + Seconds(seconds); Network.Now < end; Pass(0.0005))
        {
            for (var i = 0; i < burst; i++, sent++)
                A.Circuits.Send("b", payload ?? sent);
            Network.Settle();
            afterSending?.Invoke();
        }
        return sent;
    }

    private sealed class Act(Action<object, IActorContext> handle) : UntypedActor
    {
        protected override void OnReceive(object message) => handle(message, Context);
    }

    private sealed record Unwritable
    {
        public int Value { get => field == 0 ? throw new InvalidOperationException("no value") : field; init; }

        public override string ToString() => nameof(Unwritable);
    }
}
