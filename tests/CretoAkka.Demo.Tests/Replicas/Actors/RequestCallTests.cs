using System.Collections.Concurrent;
using Akka.Actor;
using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Replication;
using CretoAkka.Pbft.Store;
using CretoAkka.Quorums;
using CretoAkka.Replicas.Actors;
using CretoAkka.Replicas.Signing;

namespace CretoAkka.Replicas.Tests.Actors;

/// <summary>A backup first calls the primary with a client's request, and broadcasts it only if necessary.</summary>
public sealed class RequestCallTests : IAsyncLifetime
{
    private const string Client = "node-2/0";
    private const string Elsewhere = "node-3/0";

    private readonly ReplicaGroup _group = new(["node-1", "node-2", "node-3", "node-4"]);
    private readonly Keyring _keys;
    private readonly ActorSystem _system = ActorSystem.Create("node-2", "akka.loglevel = OFF");
    private readonly Recorder _links = new();
    private readonly SignedMessage _request;
    private readonly IActorRef _backup;

    public RequestCallTests()
    {
        _keys = new Keyring(_group.Replicas.Append(Client).Append(Elsewhere));
        _request = SignedMessage.Sign(new Request(Client, 1, default), _keys.SignerOf(Client));
        // The view timer must not expire, even on a slow machine.
        var settings = ReplicaSettings.Default with
        {
            ViewTimeout = TimeSpan.FromHours(1),
            StatusInterval = TimeSpan.FromHours(1)
        };
        _backup = _system.ActorOf(ReplicaActor.Props(
            () => new ReplicaLife(new Replica(_group, settings, _keys.SignerOf("node-2"), _keys, new KeyValueStore())),
            _links, new Ledger(), ActorRefs.Nobody, ReplyDesk.Closed, TimeProvider.System));
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _system.Terminate();
        _keys.Dispose();
    }

    [Fact]
    public async Task A_request_is_not_broadcast_if_the_call_to_the_primary_succeeds()
    {
        await SubmitAsync();
        _links.End(succeeds: true);
        await StatusAsync();

        Assert.Equal(["call node-1 Request"], _links.Requests);
    }

    [Fact]
    public async Task A_request_is_broadcast_if_the_call_to_the_primary_fails()
    {
        await SubmitAsync();
        Assert.Equal(["call node-1 Request"], _links.Requests);

        _links.End(succeeds: false);

        await Await.ThatAsync(() => _links.Requests.Count() == 2, "it is passed on");
        Assert.Equal(["call node-1 Request", "all Request"], _links.Requests);
    }

    [Fact]
    public async Task A_repeated_request_is_broadcast_only_once()
    {
        await SubmitAsync();
        _links.End(succeeds: false);
        await Await.ThatAsync(() => _links.Requests.Count() == 2, "it is passed on");

        for (var i = 0; i < 3; i++)
            _backup.Tell(new ProtocolFrame(Bytes(_request)));
        await StatusAsync();

        Assert.Equal(
            ["call node-1 Request", "all Request", .. Enumerable.Repeat("send node-1 Request", 3)], _links.Requests);
    }

    [Fact]
    public async Task A_request_from_a_client_of_another_node_is_relayed_and_never_broadcast()
    {
        _backup.Tell(new ProtocolFrame(Bytes(
            SignedMessage.Sign(new Request(Elsewhere, 1, default), _keys.SignerOf(Elsewhere)))));
        await StatusAsync();

        Assert.Equal(["send node-1 Request"], _links.Requests);
    }

    [Fact]
    public async Task A_backup_acknowledges_a_request_call_and_relays_the_request()
    {
        var taken = await _backup.Ask<RequestTaken>(new RequestCall(Bytes(_request)), Await.Limit);

        Assert.Same(RequestTaken.Instance, taken);
        await Await.ThatAsync(() => _links.Requests.Any(), "a backup passes it on to the primary");
    }

    [Fact]
    public async Task A_request_call_ignores_other_kinds_of_message()
    {
        var change = SignedMessage.Sign(
            new ViewChange("node-3", 5, StableProof.Beginning, default), _keys.SignerOf("node-3"));
        var other = SignedMessage.Sign(
            new ViewChange("node-4", 5, StableProof.Beginning, default), _keys.SignerOf("node-4"));
        await _backup.Ask<RequestTaken>(new RequestCall(Bytes(change)), Await.Limit);
        await _backup.Ask<RequestTaken>(new RequestCall(Bytes(other)), Await.Limit);

        Assert.Equal(0, (await StatusAsync()).View);
    }

    private async Task SubmitAsync()
    {
        _backup.Tell(new ReplicaProtocol.Submit(_request, ToAll: false));
        await StatusAsync();
    }

    private Task<ReplicaProtocol.ReplicaStatus> StatusAsync() =>
        _backup.Ask<ReplicaProtocol.ReplicaStatus>(ReplicaProtocol.GetStatus.Instance, Await.Limit);

    private static byte[] Bytes(SignedMessage message) => message.Encoded.Span.ToArray();

    private sealed class Recorder : IPeerLinks
    {
        private readonly ConcurrentQueue<string> _said = [];

        private readonly TaskCompletionSource<bool> _call = new();

        public IEnumerable<string> Requests => _said.Where(said => said.EndsWith(" Request", StringComparison.Ordinal));

        public void End(bool succeeds) => _call.SetResult(succeeds);

        public Task<bool> CallAsync(string replica, ProtocolFrame request)
        {
            Note($"call {replica}", request);
            return _call.Task;
        }

        public void Send(string replica, ProtocolFrame frame, MessageTraits traits) => Note($"send {replica}", frame);

        public void Broadcast(ProtocolFrame frame, MessageTraits traits) => Note("all", frame);

        public void RecordEvidence(string replica, EvidenceKind kind, object proof)
        {
        }

        public string? ProvenSender(IActorRef? sender) => null;

        public void AdvanceWatermark(string lane, long instance)
        {
        }

        private void Note(string what, ProtocolFrame frame)
        {
            Assert.True(SignedMessage.TryDecode(frame.Bytes, out var message, out _));
            _said.Enqueue($"{what} {message.Message.Kind}");
        }
    }
}
