using Akka.Actor;
using Akka.Event;
using CretoAkka.Channels.Shutdown;
using CretoAkka.Circuits;
using CretoAkka.Gates;
using CretoAkka.Sessions;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Tests.Circuits;

[Trait("Rule", "queues")]
public sealed class CircuitMailboxTests
{
    private readonly StepTime _time = new();
    private readonly CircuitMailbox _mailbox;

    public CircuitMailboxTests() => _mailbox = new(_time);

    [Fact]
    public void The_messages_that_a_stopped_actor_leaves_in_its_mailbox_are_counted()
    {
        var counts = new List<int>();
        var mailbox = new CircuitMailbox(_time, counts.Add);
        foreach (var message in new object[] { new Send("b", 1), new Processed("b", 1), new Send("b", 2) })
            mailbox.Enqueue(ActorRefs.Nobody, new(message, ActorRefs.NoSender));

        mailbox.CleanUp(ActorRefs.Nobody, _mailbox);
        mailbox.CleanUp(ActorRefs.Nobody, _mailbox);

        Assert.Equal([2], counts);
        Assert.Equal(3, _mailbox.Count);
    }

    [Theory]
    [InlineData(10_000, "LaLaLaLaLaLa")]
    [InlineData(1000, "LaLaLaLaLaLa")]
    [InlineData(400, "LLLaaaLLLaaa")]
    [InlineData(0, "LLLLLLaaaaaa")]
    public void The_queues_take_turns_of_one_message_or_one_millisecond(int microsecondsEach, string expected)
    {
        Enqueue([.. Enumerable.Range(0, 6).Select(i => new Send("b", i))]);
        Enqueue([.. Enumerable.Range(0, 6).Select(i => new Processed("b", i))]);

        var handled = Drain(microsecondsEach);

        Assert.Equal(expected, string.Concat(handled.Select(message => message is Send ? 'a' : 'L')));
        Assert.Equal(Enumerable.Range(0, 6).Cast<object>(), handled.OfType<Send>().Select(send => send.Payload));
        Assert.Equal([0, 1, 2, 3, 4, 5], handled.OfType<Processed>().Select(processed => processed.Number));
    }

    [Fact]
    public void Commands_removal_and_shutdown_stay_behind_earlier_sends()
    {
        object[] messages =
        [
            new Send("b", 1), new GetStats("b"), new ChannelProtocol.AddressChanged("there", HasSession: false),
            new Send("b", 2), new ChannelProtocol.SuccessorWaits(),
            new ShutdownFlush.Begin(TimeSpan.FromSeconds(1)), new CircuitActor.Leave(),
        ];
        Enqueue(messages);

        Assert.Equal(messages, Drain(10_000));
    }

    [Fact]
    public void A_send_never_passes_an_earlier_change_of_the_circuit_or_its_connection()
    {
        object[] messages =
        [
            new Processed("b", 1), new ChannelProtocol.ConnectionChanged(), new Processed("b", 2),
            new TripsForgotten("b"), new Send("b", 1),
        ];
        Enqueue(messages);

        Assert.Equal(5, _mailbox.Count);
        Assert.Equal(messages, Drain(10_000));
        Assert.False(_mailbox.HasMessages);
    }

    [Fact]
    public void A_session_moves_to_its_new_address_without_waiting_for_a_burst()
    {
        var moved = new ChannelProtocol.AddressChanged("there", HasSession: true);
        Enqueue([new Send("b", 1), new Send("b", 2), moved]);

        Assert.Same(moved, Drain(0)[0]);
    }

    [Fact]
    public void A_stopped_circuit_logs_how_many_messages_were_left_in_its_mailbox()
    {
        using var network = new VirtualNetwork { Seed = 1 };
        var node = network.Start("a", hocon: "akka.loglevel = INFO");
        node.Circuits.AddPeer("b", node.Replica);
        network.Settle();
        var (actor, log) = (node.Circuits.Find("b")!.Peer.Actor, new RecordingRef(node.System));
        node.System.EventStream.Subscribe(log, typeof(Info));

        actor.Tell(PoisonPill.Instance);
        node.Circuits.Send("b", "first");
        node.Circuits.Send("b", "second");
        network.Settle();

        Assert.Single(
            log.Messages,
            entry => entry is Info { Message: LogMessage line } && line.Parameters().SequenceEqual([2, actor.Path]));
    }

    private void Enqueue(object[] messages)
    {
        foreach (var message in messages)
            _mailbox.Enqueue(ActorRefs.Nobody, new(message, ActorRefs.Nobody));
    }

    private List<object> Drain(int microsecondsEach)
    {
        List<object> handled = [];
        for (; _mailbox.TryDequeue(out var envelope); _time.Microseconds += microsecondsEach)
            handled.Add(envelope.Message);
        return handled;
    }

    private sealed class StepTime : ITimeProvider
    {
        public long Microseconds { get; set; }

        public DateTimeOffset Now => DateTimeOffset.UnixEpoch + MonotonicClock;

        public TimeSpan MonotonicClock => TimeSpan.FromMicroseconds(Microseconds);

        public TimeSpan HighResMonotonicClock => MonotonicClock;
    }
}
