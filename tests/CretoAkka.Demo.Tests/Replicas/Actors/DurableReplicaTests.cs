using System.Collections.Concurrent;
using Akka.Actor;
using CretoAkka.Pbft.Durability;
using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Replication;
using CretoAkka.Quorums;
using CretoAkka.Replicas.Actors;
using CretoAkka.Replicas.Signing;
using CretoAkka.Replicas.Storage;
using CretoAkka.Replicas.Tests.Storage;

namespace CretoAkka.Replicas.Tests.Actors;

/// <summary>The primary of a group of four, with a durable store and no running peers.</summary>
public sealed class DurableReplicaTests : IAsyncLifetime
{
    private const string Name = "node-1";

    private readonly TemporaryDirectory _directory = new();
    private readonly ReplicaGroup _group = new(["node-1", "node-2", "node-3", "node-4"]);
    private readonly Keyring _keys;
    private readonly ActorSystem _system = ActorSystem.Create(Name, "akka.loglevel = OFF");
    private readonly TaskCompletionSource<Exception> _failed = new();

    public DurableReplicaTests() => _keys = new Keyring(_group.Replicas.Append("node-1/0"));

    private string File => _directory["data/votes.db"];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _system.Terminate();
        _keys.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public void A_replica_keeps_its_votes_across_a_process_restart()
    {
        using (var first = Open(out _))
            Propose(first.Next());

        using var second = Open(out var whyLost);
        var life = second.Next();

        Assert.Null(whyLost);
        Assert.Equal((ReplicaMode.Voting, 1), (life.Replica.Mode, life.Replica.OpenSlots));
    }

    [Fact]
    public void A_replica_restarted_in_the_same_process_resumes_from_its_records()
    {
        using var durable = Open(out _);
        var first = durable.Next();
        Propose(first);

        var second = durable.Next();

        Assert.Equal((ReplicaMode.Voting, 1), (second.Replica.Mode, second.Replica.OpenSlots));
        Assert.Throws<DiskException>(() => first.Disk!.Write([]));
    }

    [Fact]
    public void A_replica_that_lost_its_store_is_still_recovering_after_another_restart()
    {
        using (var first = Open(out _))
            Propose(first.Next());
        Directory.Delete(Path.GetDirectoryName(File)!, recursive: true);

        using (var second = Open(out var whyLost))
        {
            Assert.NotNull(whyLost);
            Assert.Equal(ReplicaMode.Recovering, second.Next().Replica.Mode);
        }
        using var third = Open(out _);
        Assert.Equal(ReplicaMode.Recovering, third.Next().Replica.Mode);
    }

    [Fact]
    public void A_record_that_no_quorum_has_signed_is_not_believed()
    {
        using (var first = Open(out _))
            first.Next().Disk!.Write([new DurableRecord(RecordKind.Checkpoint, 64, Bytes.Of("a state"u8))]);

        Assert.Throws<DiskException>(() => Open(out _));
    }

    [Theory]
    [InlineData("stopped")]
    [InlineData("killed")]
    [InlineData("first release")]
    public void Other_keys_are_refused_without_changing_a_file_and_the_right_keys_find_all_votes(string store)
    {
        using (var first = Open(out _))
        {
            Propose(first.Next());
            Killed.Copy(File, _directory["killed.db"]);
        }
        if (store == "killed")
            Killed.Move(_directory["killed.db"], File);
        if (store == "first release")
            Execute("DROP VIEW record; DROP TABLE checkpoint_part; ALTER TABLE stored_record RENAME TO record");
        var before = Files();
        using var otherKeys = new Keyring(_group.Replicas);

        var refusal = Assert.Throws<DiskException>(() => Open(out _, otherKeys));

        Assert.Contains("replica.members", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(before, Files());
        using var again = Open(out _);
        var replica = again.Next().Replica;
        Assert.Equal((ReplicaMode.Voting, 1), (replica.Mode, replica.OpenSlots));
    }

    [Fact]
    public void A_store_whose_record_fails_its_checksum_is_set_aside()
    {
        using (var first = Open(out _))
            Propose(first.Next());
        Execute("UPDATE stored_record SET content = x'00'");

        using var second = Open(out var whyLost);

        Assert.Contains("is damaged; it is kept as ", whyLost, StringComparison.Ordinal);
        Assert.Equal(ReplicaMode.Recovering, second.Next().Replica.Mode);
    }

    [Fact]
    public async Task A_failed_disk_write_stops_the_replica_before_it_sends_the_message()
    {
        var durable = Open(out _);
        var links = new Recorder();
        var replica = _system.ActorOf(
            ReplicaActor.Props(
                durable.Next, links, new Ledger(), ActorRefs.Nobody, ReplyDesk.Closed, TimeProvider.System),
            "replica");
        await replica.Ask<ReplicaProtocol.ReplicaStatus>(ReplicaProtocol.GetStatus.Instance, Await.Limit);
        durable.Dispose();

        replica.Tell(new ReplicaProtocol.Submit(Request(), ToAll: false));

        Assert.IsType<DiskException>(await _failed.Task.WaitAsync(Await.Limit));
        Assert.DoesNotContain(MessageKind.PrePrepare, links.Kinds);
    }

    private Dictionary<string, byte[]> Files() => Directory.GetFiles(_directory.Path, "*", SearchOption.AllDirectories)
        .ToDictionary(file => file, System.IO.File.ReadAllBytes);

    private void Execute(string statements)
    {
        using var connection = DiskFile.Open(File, create: false);
        using var command = RecordStatements.Make(connection, statements);
        command.ExecuteNonQuery();
    }

    private DurableReplica Open(out string? whyLost, Keyring? keys = null) => DurableReplica.Open(
        new DiskOpening(
            File,
            new DiskOwner(Name, new byte[32]),
            new VoteMark(_directory["node-1.voted"], Name),
            TimeProvider.System),
        _group, ReplicaSettings.Default, _keys.SignerOf(Name), keys ?? _keys,
        e => _failed.TrySetResult(e), static () => { }, out whyLost);

    private void Propose(ReplicaLife life) => life.Disk!.Write(
        [.. life.Replica.Step(new ReplicaInput.Receive(Request()), TimeSpan.Zero)
            .OfType<ReplicaOutput.Persist>().Select(persist => persist.Record)]);

    private SignedMessage Request() =>
        SignedMessage.Sign(new Request("node-1/0", 1, default), _keys.SignerOf("node-1/0"));

    private sealed class Recorder : IPeerLinks
    {
        public ConcurrentQueue<MessageKind> Kinds { get; } = [];

        public void Send(string replica, ProtocolFrame frame, MessageTraits traits) => Note(frame);

        public void Broadcast(ProtocolFrame frame, MessageTraits traits) => Note(frame);

        public void RecordEvidence(string replica, EvidenceKind kind, object proof)
        {
        }

        public string? ProvenSender(IActorRef? sender) => null;

        public void AdvanceWatermark(string lane, long instance)
        {
        }

        private void Note(ProtocolFrame frame)
        {
            if (SignedMessage.TryDecode(frame.Bytes, out var message, out _))
                Kinds.Enqueue(message.Message.Kind);
        }
    }
}
