using Akka.Actor;
using Akka.TestKit;
using CretoAkka.Channels.Shutdown;
using CretoAkka.Sessions;
using CretoAkka.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Tests.Peers;

/// <summary>Nodes that a server has not added, over real Akka.Remote on loopback.</summary>
[Trait("Rule", "peers")]
[Trait("Category", "Long")]
public sealed class ClientTests : RemoteNetworkTest
{
    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(30);

    private readonly SkippingTime _time = new();
    private readonly RemoteNode _server;
    private readonly TestProbe _target;

    public ClientTests()
    {
        _server = Node("server", time: _time);
        _target = CreateTestProbe(_server, "target");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Two_unnamed_nodes_of_one_system_name_are_two_peers(bool isFirstAdded)
    {
        List<RemoteNode> clients = [Client(isNamed: false)];
        AwaitCondition(() => clients[0].Circuits.GetMessages("server").IsEstablished, Wait, PollInterval);
        clients.Add(Client(isNamed: false));
        if (isFirstAdded)
        {
            _server.Circuits.AddPeer("client", clients[0].AddressOf("target"));
            AwaitCondition(() => _server.Circuits.GetMessages("client").IsEstablished, Wait, PollInterval);
        }

        for (var i = 0; i < 20; i++)
        {
            var client = clients[i % 2];
            Assert.Equal(i % 2 == 0 ? "client" : client.Address.HostPort(), await AskAsync(client, i));
        }
    }

    [Fact]
    public async Task A_named_client_keeps_its_name_at_a_new_address()
    {
        var first = Client(isNamed: true);
        Assert.Equal("client", await AskAsync(first, 1));
        await first.System.Terminate();

        Assert.Equal("client", await AskAsync(Client(isNamed: true), 2));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_client_that_is_added_under_another_name_while_it_asks_gets_its_reply(bool isNamed)
    {
        var client = Client(isNamed);
        var answer = client.Circuits.GetActor("server").Ask<string>("join", Wait);
        _target.ExpectMsg("join", Wait);

        _server.Circuits.AddPeer("member-7", client.AddressOf("target"));
        AwaitHandOver();
        _target.LastSender.Tell("welcome");

        Assert.Equal("welcome", await answer);
        Assert.Equal("member-7", await AskAsync(client, 1));
    }

    [Fact]
    public void A_stream_arrives_once_and_in_order_while_its_sender_is_added_and_removed_under_another_name()
    {
        const int Batch = 500;
        var client = Client(isNamed: true);

        for (var round = 0; round < 6; round++)
        {
            var numbers = Enumerable.Range(round * Batch, Batch).Cast<object>().ToList();
            numbers.ForEach(number => client.Circuits.Send("server", number));
            _target.ExpectMsg(numbers[0], Wait);
            if (!_server.Circuits.RemovePeer("alias"))
                _server.Circuits.AddPeer("alias", client.AddressOf("target"));

            Assert.Equal(numbers.Skip(1), _target.ReceiveN(Batch - 1, Wait));
        }
    }

    [Fact]
    public async Task Unnamed_clients_are_peers_of_their_own_while_an_added_peer_of_their_name_is_down()
    {
        var down = Node("client", isNamed: false);
        _server.Circuits.AddPeer("client", down.AddressOf("target"));
        await down.System.Terminate();

        foreach (var client in (RemoteNode[])[Client(isNamed: false), Client(isNamed: false)])
            Assert.Equal(client.Address.HostPort(), await AskAsync(client, 1));
    }

    [Fact]
    public async Task An_unnamed_client_that_a_group_admits_by_name_is_admitted_again_at_a_new_address()
    {
        _server.Circuits.SetMembership(1, ["server", "x", "y", "z"]);
        _server.Circuits.AddPeer("client");
        var first = Client(isNamed: false);
        Assert.Equal("client", await AskAsync(first, 1));
        await first.System.Terminate();

        Assert.Equal("client", await AskAsync(Client(isNamed: false), 2));
    }

    [Fact]
    public async Task A_peer_that_is_added_at_the_old_address_of_a_client_gets_none_of_its_replies()
    {
        var gone = Client(isNamed: true);
        var port = gone.Port;
        await AskAsync(gone, 1);
        var sender = _server.Circuits.GetActor("client");
        await gone.System.Terminate();
        var other = Node("other", port, system: "client");
        var target = CreateTestProbe(other, "target");

        _server.Circuits.AddPeer("other", other.AddressOf("target"));
        AwaitCondition(() => _server.Circuits.GetMessages("other").IsEstablished, Wait, PollInterval);
        sender.Tell("for the client");
        _server.Circuits.Send("other", "for the other");

        target.ExpectMsg("for the other", Wait);
    }

    [Fact]
    public async Task The_next_process_on_the_port_of_a_client_does_not_answer_for_that_client()
    {
        var gone = Client(isNamed: true);
        var port = gone.Port;
        await AskAsync(gone, 1);
        await gone.System.Terminate();
        var next = Node("next", port, system: "client");
        next.Circuits.AddPeer("server", _server.AddressOf("target"));
        Assert.Equal("next", await AskAsync(next, 2));

        AwaitCondition(() => _server.Circuits.GetStats("client").Trips >= 2, Wait, PollInterval);

        Assert.Equal("next", await AskAsync(next, 3));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_reply_just_before_a_client_is_added_arrives_once_and_before_later_messages(bool isFirstReply)
    {
        var client = Client(isNamed: true);
        var worker = CreateTestProbe(client, "target");
        if (!isFirstReply)
            await AskAsync(client, 1);
        client.Circuits.GetActor("server").Tell(
            "register", await client.System.ActorSelection("/user/target").ResolveOne(Wait));
        _target.ExpectMsg("register", Wait);

        _target.LastSender.Tell("welcome");
        _server.Circuits.AddPeer("worker", client.AddressOf("target"));
        _server.Circuits.Send("worker", "job");
        Assert.Equal(["welcome", "job"], worker.ReceiveN(2, Wait));
        AwaitHandOver();
        _server.Circuits.Send("worker", "last job");

        worker.ExpectMsg("last job", Wait);
    }

    [Fact]
    public async Task An_unnamed_client_that_was_removed_and_goes_on_still_keeps_its_name()
    {
        var first = Client(isNamed: false);
        await AskAsync(first, 1);
        _server.Circuits.RemovePeer("client");
        AwaitCondition(() => _server.Circuits.FindPeer("client") is not null, Wait, PollInterval);
        Assert.Equal("client", await AskAsync(first, 2));

        var second = Client(isNamed: false);

        Assert.Equal(second.Address.HostPort(), await AskAsync(second, 3));
    }

    [Fact]
    public async Task A_hello_that_no_frame_follows_does_not_cut_a_client_off_from_its_replies()
    {
        var client = Client(isNamed: true);
        var answer = client.Circuits.GetActor("server").Ask<string>("question", Wait);
        _target.ExpectMsg("question", Wait);
        var namesake = CreateTestProbe(_server.System);
        _server.Circuits.Supervisor.Tell(
            new SessionProtocol.Hello("client", Nonce: 7, Incarnation: 7, Ping: 1, 1, 6), namesake);
        namesake.ExpectMsg<SessionProtocol.Welcome>(Wait);

        _target.LastSender.Tell("answer");

        Assert.Equal("answer", await answer);
    }

    [Fact]
    public async Task A_client_that_was_removed_and_goes_on_still_hands_over_when_it_is_added()
    {
        var client = Client(isNamed: true);
        await AskAsync(client, 1);
        _server.Circuits.RemovePeer("client");
        AwaitCondition(() => _server.Circuits.FindPeer("client") is not null, Wait, PollInterval);
        await AskAsync(client, 2);

        _server.Circuits.AddPeer("alias", client.AddressOf("target"));

        AwaitHandOver();
        Assert.Equal("alias", await AskAsync(client, 3));
    }

    [Fact]
    public void A_reply_that_the_circuit_of_a_client_has_not_handled_yet_survives_the_hand_over()
    {
        var (worker, circuit) = HandOverWithBlockedReply(Client(isNamed: true));

        circuit.Resume();

        worker.ExpectMsg("welcome", Wait);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_client_that_stays_gets_its_replies_again_when_its_successor_leaves(bool moves)
    {
        var client = Client(isNamed: true);
        await AskAsync(client, 1);
        _server.Circuits.ForceClose("client");
        _server.Circuits.AddPeer("worker", client.AddressOf("target"));
        AwaitCondition(() => _server.Circuits.GetMessages("worker").IsEstablished, Wait, PollInterval);

        if (moves)
            _server.Circuits.UpdatePeer("worker", Node("worker").AddressOf("target"));
        else
            _server.Circuits.RemovePeer("worker");

        Assert.Equal("client", await AskAsync(client, 2));
    }

    [Fact]
    public void An_added_peer_waits_for_the_replies_to_its_client_however_long_they_take()
    {
        var (worker, circuit) = HandOverWithBlockedReply(Client(isNamed: true));
        var liveness = _server.Circuits.Find("worker")!.Peer.Liveness;

        _server.Circuits.Send("worker", "job");
        for (var minute = 0; minute < 2; minute++)
        {
            _time.Skip(TimeSpan.FromMinutes(1));
            var skipped = _server.Circuits.Find("worker")!.Now;
            AwaitCondition(() => liveness.LastAckAt > skipped, Wait, PollInterval);
        }
        circuit.Resume();

        Assert.Equal(["welcome", "job"], worker.ReceiveN(2, Wait));
    }

    [Fact]
    public async Task An_added_peer_that_waits_for_a_client_notices_when_its_process_is_replaced()
    {
        var client = Client(isNamed: true);
        var port = client.Port;
        var (_, circuit) = HandOverWithBlockedReply(client);

        await client.System.Terminate();
        var next = CreateTestProbe(Node("client", port), "target");
        _server.Circuits.Send("worker", "job");

        next.ExpectMsg("job", Wait / 2);
        circuit.Resume();
    }

    [Fact]
    public void A_client_that_is_forced_open_gives_up_its_replies_and_its_session_when_it_is_added()
    {
        var client = Client(isNamed: true);
        var worker = CreateTestProbe(client, "target");
        var dropped = CreateTestProbe(_server.System);
        _server.System.EventStream.Subscribe(dropped, typeof(Akka.Event.Dropped));
        client.Circuits.GetActor("server").Tell("register", CreateTestProbe(client.System));
        _target.ExpectMsg("register", Wait);
        _server.Circuits.ForceOpen("client");
        _target.LastSender.Tell("welcome");

        _server.Circuits.AddPeer("worker", client.AddressOf("target"));
        _server.Circuits.Send("worker", "job");

        worker.ExpectMsg("job", Wait / 2);
        Assert.Equal("welcome", dropped.ExpectMsg<Akka.Event.Dropped>(Wait).Message);
        AwaitCondition(() => !_server.Circuits.GetMessages("client").IsEstablished, Wait, PollInterval);
    }

    [Fact]
    public void The_references_of_a_client_stay_alive_when_it_is_added_under_another_name()
    {
        var client = Client(isNamed: true);
        var worker = CreateTestProbe(client.System);
        var watcher = CreateTestProbe(_server.System);
        client.Circuits.GetActor("server").Tell("register", worker);
        _target.ExpectMsg("register", Wait);
        var sender = watcher.Watch(_target.LastSender);

        _server.Circuits.AddPeer("worker", client.AddressOf("target"));
        AwaitCondition(() => _server.Circuits.GetMessages("worker").IsEstablished, Wait, PollInterval);
        _server.System.ActorSelection(sender.Path).Tell("by path");
        worker.ExpectMsg("by path", Wait);
        _server.Circuits.RemovePeer("worker");
        sender.Tell("after the removal");

        worker.ExpectMsg("after the removal", Wait);
        Assert.False(watcher.HasMessages);
    }

    [Fact]
    public async Task A_client_that_was_added_without_an_address_hands_over_too()
    {
        _server.Circuits.AddPeer("client");
        var client = Client(isNamed: true);
        await AskAsync(client, 1);

        _server.Circuits.AddPeer("worker", client.AddressOf("target"));

        AwaitHandOver();
        Assert.Equal("worker", await AskAsync(client, 2));
    }

    [Fact]
    public void An_actor_that_has_written_to_a_client_gets_its_answers_after_the_client_is_added()
    {
        var client = Client(isNamed: true);
        var (worker, session) = (CreateTestProbe(client.System), CreateTestProbe(_server.System));
        client.Circuits.GetActor("server").Tell("register", worker);
        _target.ExpectMsg("register", Wait);
        _target.LastSender.Tell("welcome", session);
        worker.ExpectMsg("welcome", Wait);

        _server.Circuits.AddPeer("worker", client.AddressOf("target"));
        worker.LastSender.Tell("during");
        AwaitHandOver();
        worker.LastSender.Tell("after");

        Assert.Equal(["during", "after"], session.ReceiveN(2, Wait));
    }

    [Fact]
    public async Task A_client_stays_handed_over_if_its_successor_only_gets_another_actor_of_the_node()
    {
        var client = Client(isNamed: true);
        await AskAsync(client, 1);
        _server.Circuits.AddPeer("worker", client.AddressOf("target"));
        AwaitHandOver();

        _server.Circuits.UpdatePeer("worker", client.AddressOf("other"));

        Assert.Equal("worker", _server.Circuits.Find("client")!.Peer.Successor?.Id.Value);
    }

    [Fact]
    public async Task A_node_still_answers_an_Ask_after_its_peer_name_has_moved_to_another_node()
    {
        var (first, second) = (Node("first"), Node("second"));
        var asked = CreateTestProbe(first, "target");
        _server.Circuits.AddPeer("leader", first.AddressOf("target"));
        var answer = _server.Circuits.GetActor("leader").Ask<string>("question", Wait);
        asked.ExpectMsg("question", Wait);

        _server.Circuits.UpdatePeer("leader", second.AddressOf("target"));
        asked.LastSender.Tell("answer");

        Assert.Equal("answer", await answer);
    }

    [Fact]
    public async Task A_client_that_hands_over_while_it_is_cut_off_does_not_stay_cut_off()
    {
        var client = Client(isNamed: true);
        client.Circuits.Send("server", "register");
        _target.ExpectMsg("register", Wait);
        while (_server.Circuits.GetStats("client").Trips == 0)
            _server.Circuits.RecordFailure("client");

        _server.Circuits.AddPeer("worker", client.AddressOf("target"));

        AwaitHandOver();
        Assert.Equal(Core.Circuits.CircuitState.Closed, _server.Circuits.GetState("client"));
        Assert.Equal("worker", await AskAsync(client, 1));
    }

    [Fact]
    public void A_confirmation_counts_although_the_client_was_added_after_the_delivery()
    {
        var (server, client) = (Node("confirming", processed: true), Node("client"));
        var target = CreateTestProbe(server, "target");
        client.Circuits.AddPeer("confirming", server.AddressOf("target"));
        client.Circuits.Send("confirming", "first");
        var first = target.ExpectMsg<Delivery>(Wait);
        var circuit = target.LastSender;
        server.Circuits.AddPeer("worker", client.AddressOf("target"));
        client.Circuits.Send("confirming", "second");
        var second = target.ExpectMsg<Delivery>(Wait);

        circuit.Tell(new Processed(first.Peer, first.Number));
        target.LastSender.Tell(new Processed(second.Peer, second.Number));

        AwaitCondition(() => client.Circuits.GetMessages("confirming").Ledger.Delivered == 2, Wait / 2, PollInterval);
    }

    [Fact]
    public async Task A_node_that_stops_sends_its_last_replies_to_a_client()
    {
        var client = Client(isNamed: true);
        var worker = CreateTestProbe(client.System);
        client.Circuits.GetActor("server").Tell("stop", worker);
        _target.ExpectMsg("stop", Wait);
        var circuit = (IInternalActorRef)_server.Circuits.Find("client")!.Peer.Actor;

        circuit.Suspend();
        _target.LastSender.Tell("stopping");
        var done = circuit.Ask<ShutdownFlush.Done>(new ShutdownFlush.Begin(Wait), Wait);
        circuit.Resume();
        await done;

        Assert.Equal(1, _server.Circuits.GetMessages("client").Ledger.Delivered);
        worker.ExpectMsg("stopping", Wait);
    }

    [Fact]
    public async Task The_new_node_of_a_moved_peer_can_reply_to_the_target_actor_without_having_added_it()
    {
        var (first, second) = (Client(isNamed: true), Node("second"));
        var asked = CreateTestProbe(second, "target");
        _server.Circuits.AddPeer("leader", first.AddressOf("target"));
        await AskAsync(first, 1);
        var target = await _server.System.ActorSelection("/user/target").ResolveOne(Wait);

        _server.Circuits.UpdatePeer("leader", second.AddressOf("target"));
        _server.Circuits.GetActor("leader").Tell("question", target);
        asked.ExpectMsg("question", Wait);
        asked.LastSender.Tell("answer");

        _target.ExpectMsg("answer", Wait);
    }

    private void AwaitHandOver() => AwaitCondition(
        () => _server.Circuits.Find("client")!.Peer.Successor is { Counters.MessageStats.IsEstablished: true },
        Wait,
        PollInterval);

    // Adds the client as "worker" while the reply "welcome" waits in the mailbox of the client's suspended circuit.
    private (TestProbe Worker, IInternalActorRef Circuit) HandOverWithBlockedReply(RemoteNode client)
    {
        var worker = CreateTestProbe(client, "target");
        var asker = client.System.ActorOf(Props.Create(() => new Relay(worker)));
        client.Circuits.GetActor("server").Tell("register", asker);
        _target.ExpectMsg("register", Wait);
        var circuit = (IInternalActorRef)_server.Circuits.Find("client")!.Peer.Actor;
        circuit.Suspend();
        _target.LastSender.Tell("welcome");
        _server.Circuits.AddPeer("worker", client.AddressOf("target"));
        AwaitCondition(() => _server.Circuits.Find("client")!.Peer.Successor is not null, Wait, PollInterval);
        return (worker, circuit);
    }

    private RemoteNode Client(bool isNamed)
    {
        var client = Node("client", isNamed: isNamed);
        client.Circuits.AddPeer("server", _server.AddressOf("target"));
        return client;
    }

    // Returns the name under which the server knows the client.
    private Task<string> AskAsync(RemoteNode client, int number)
    {
        var answer = client.Circuits.GetActor("server").Ask<string>(number, Wait);
        _target.ExpectMsg(number, Wait);
        _target.LastSender.Tell(PeerCircuits.PeerOf(_target.LastSender)!.Value.Value);
        return answer;
    }
}
