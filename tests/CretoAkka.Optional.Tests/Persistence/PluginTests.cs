using Akka.Actor;
using Akka.Persistence;
using CretoAkka.Quorums;
using CretoAkka.Testing;

namespace CretoAkka.Persistence.Tests;

/// <summary>Snapshots in a store of Akka.Persistence that the application uses too.</summary>
[Trait("Rule", "quarantine")]
public sealed class PluginTests : RestartTest
{
    private const string Id = "node-1/creto-memory";
    private const string ShortWait = "creto.memory.restore-timeout = 1ms";

    private readonly Database _database = new();

    protected override string Store => _database.Hocon;

    [Fact]
    public void A_store_that_reads_a_bound_of_0_as_all_keeps_the_two_latest_snapshots()
    {
        var node = Started();
        for (var number = 2; number <= 4; number++)
        {
            node.Circuits.ReportEvidence($"liar-{number}", EvidenceKind.Equivocation);
            Network.Pass(TimeSpan.FromSeconds(2));
            Assert.Equal([number - 1, number], _database.Rows.Keys.Select(row => row.Number).Order());
        }
    }

    [Fact]
    public void A_damaged_row_is_kept_aside_and_the_one_before_is_restored()
    {
        Quarantine("liar");
        Quarantine("node-3");
        var latest = _database.Rows[_database.Rows.Keys.Max()];
        ((byte[])latest.Snapshot)[20] ^= 1;

        var node = Start();
        Assert.Equal(["liar"], Charged(node));
        node.Dispose();

        AssertOneError(node, "its checksum is wrong");
        Assert.Same(latest.Snapshot, _database.Rows[($"{Id}/damaged", latest.Metadata.SequenceNr)].Snapshot);
        Assert.Empty(Start().Errors);
    }

    [Fact]
    public async Task Without_an_answer_the_start_logs_one_error_and_goes_on_and_the_state_applies_later()
    {
        Quarantine("liar");
        var connected = new TaskCompletionSource();
        _database.Connection = connected.Task;

        var node = Start(ShortWait);

        Assert.Equal(1, await node.Circuits.ExecuteAsync("other", _ => new ValueTask<int>(1)));
        Assert.Empty(Charged(node));
        connected.SetResult();
        await Await.ThatAsync(() => Charged(node).Contains("liar"), "the quarantine is restored");
        AssertOneError(node, "raise creto.memory.restore-timeout");
    }

    [Fact]
    public void Nothing_is_stored_before_the_stored_state_is_loaded_and_then_both_are_kept()
    {
        Quarantine("liar");
        var saves = _database.Saves.Count;
        _database.SetAway(true);
        var node = Start(ShortWait);
        node.Circuits.ReportEvidence("later", EvidenceKind.Equivocation);
        Network.Pass(TimeSpan.FromSeconds(20));
        Assert.Equal(saves, _database.Saves.Count);

        _database.SetAway(false);
        Network.PassUntil(() => _database.Saves.Count > saves, TimeSpan.FromSeconds(31));
        node.Dispose();

        Assert.Single(node.Errors);
        Assert.Equal(["later", "liar"], Charged(Start()));
    }

    [Fact]
    public async Task Failed_saves_back_off_and_leave_the_breaker_of_the_application_closed()
    {
        var node = Started();
        _database.SetAway(true);
        node.Circuits.ReportEvidence("liar", EvidenceKind.Equivocation);
        Network.Pass(TimeSpan.FromSeconds(40));
        _database.SetAway(false);

        Assert.Equal(1 + 7, _database.Saves.Count); // After 0, 0.5, 1.5, 3.5, 7.5, 15.5 and 31.5 s.
        Assert.IsType<LoadSnapshotResult>(await Akka.Persistence.Persistence.Instance.Apply(node.System)
            .SnapshotStoreFor("store").Ask<object>(new LoadSnapshot("account", new(9), 9), Await.Limit));
        Network.PassUntil(() => _database.Rows.Count == 2, TimeSpan.FromSeconds(31));
        AssertOneError(node, "The database is away.");
    }

    [Fact]
    public void A_node_that_stops_saves_at_once_although_it_has_backed_off()
    {
        var node = Started();
        _database.SetAway(true);
        node.Circuits.ReportEvidence("liar", EvidenceKind.Equivocation);
        Network.Pass(TimeSpan.FromSeconds(40));
        _database.SetAway(false);

        node.Dispose();

        Assert.Equal(["liar"], Charged(Start()));
    }

    [Fact]
    public void A_node_that_stops_while_the_store_is_away_says_what_is_lost()
    {
        var node = Started();
        _database.SetAway(true);
        node.Circuits.ReportEvidence("liar", EvidenceKind.Equivocation);

        node.Dispose();

        Assert.StartsWith("This node stops", node.Errors[^1].Message.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_save_that_is_never_answered_is_repeated()
    {
        var node = Started();
        _database.Connection = new TaskCompletionSource().Task;
        node.Circuits.ReportEvidence("liar", EvidenceKind.Equivocation);
        Network.PassUntil(() => _database.Saves.Count == 2, TimeSpan.FromSeconds(2));
        _database.SetAway(false);

        Network.PassUntil(() => _database.Rows.Count == 2, TimeSpan.FromSeconds(32));
    }

    [Fact]
    public void Changes_of_many_peers_are_read_and_saved_together()
    {
        var node = Started();
        for (var i = 0; i < 200; i++)
        {
            Trip(node, $"peer-{i}");
            Network.Settle();
        }
        Network.Pass(TimeSpan.FromSeconds(1));

        Assert.InRange(_database.Saves.Count, 1 + 1, 1 + 2);
        var latest = _database.Rows[_database.Rows.Keys.Max()];
        Assert.Equal(200, StoredCircuits.TryRead(latest.Snapshot, out _)!.Open.Length);
    }

    [Fact]
    public void A_change_of_the_settings_of_all_peers_reads_them_once_and_not_once_for_each()
    {
        var node = Network.Start("node-1");
        for (var i = 0; i < 500; i++)
            node.Circuits.AddPeer($"peer-{i}");
        var (time, restoration) = (new ManualTime(), new Restoration());
        var store = node.System.ActorOf(DirectoryStore.Props(Folder).WithDispatcher("akka.actor.default-dispatcher"));
        node.System.ActorOf(MemoryActor.Props(node.Circuits.Parts.Memory, store, Id, time, restoration));
        Assert.True(restoration.Wait(Await.Limit));
        Network.Pass(TimeSpan.FromMilliseconds(500));
        var before = time.DateReadings; // The memory reads the date each time that it reads all peers.

        node.Circuits.UpdateSettings(node.Circuits.Settings.Default with { RequestTimeout = TimeSpan.FromSeconds(3) });
        Network.Pass(TimeSpan.FromMilliseconds(300));

        Assert.InRange(time.DateReadings - before, 1, 2);
    }

    [Fact]
    public void Each_instance_restores_its_own_state_also_if_the_circuits_start_with_the_actor_system()
    {
        const string Both = """
            akka.extensions = ["CretoAkka.PeerCircuitsProvider, CretoAkka"]
            creto.instances.bulk {}
            """;
        using (var first = Start(Both))
        {
            first.Circuits.ReportEvidence("liar", EvidenceKind.Equivocation);
            PeerCircuits.Get(first.System, "bulk").ReportEvidence("other", EvidenceKind.Equivocation);
        }

        var node = Start(Both);

        Assert.Equal(["liar"], Charged(node));
        Assert.Equal<PeerId>(["other"], PeerCircuits.Get(node.System, "bulk").GetQuorum().Charged);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_quarantine_outlives_the_process_in_SQLite()
    {
        var sql = $$"""
            creto.memory.snapshot-store = akka.persistence.snapshot-store.sql
            akka.persistence.snapshot-store.sql {
              class = "Akka.Persistence.Sql.Snapshot.SqlSnapshotStore, Akka.Persistence.Sql"
              connection-string = "Data Source={{Folder.Replace('\\', '/')}}/node.db;Pooling=False"
              provider-name = "SQLite.MS"
            }
            """;
        Quarantine("liar", sql);
        Quarantine("node-3", sql);

        var node = Start(sql);

        Assert.Equal(["liar", "node-3"], Charged(node));
        var ofApplication = await Akka.Persistence.Persistence.Instance.Apply(node.System)
            .SnapshotStoreFor("akka.persistence.snapshot-store.sql")
            .Ask<LoadSnapshotResult>(new LoadSnapshot(Id, new(long.MaxValue), long.MaxValue), Await.Limit);
        Assert.NotNull(ofApplication.Snapshot); // The same table, so the first release's rows are found too.
        Assert.Empty(node.Errors);
    }

    /// <summary>Starts a node, and waits for its first snapshot.</summary>
    private VirtualNode Started()
    {
        var node = Start();
        Network.PassUntil(() => _database.Rows.Count == 1, TimeSpan.FromSeconds(5));
        Network.Pass(TimeSpan.FromSeconds(1));
        return node;
    }
}
