using System.Collections.Concurrent;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Snapshot;

namespace CretoAkka.Persistence.Tests;

/// <summary>The rows of a database that outlives actor systems. Thread-safe.</summary>
internal sealed class Database
{
    private static readonly ConcurrentDictionary<string, Database> All = [];

    private readonly string _name = Guid.NewGuid().ToString("N");

    public Database() => All[_name] = this;

    public ConcurrentDictionary<(string Id, long Number), SelectedSnapshot> Rows { get; } = [];

    /// <summary>Every save that reached the database, including the failed ones.</summary>
    public ConcurrentQueue<SnapshotMetadata> Saves { get; } = [];

    /// <summary>A load or a save awaits this first.</summary>
    public Task Connection { get; set; } = Task.CompletedTask;

    public string Hocon => $$"""
        creto.memory.snapshot-store = store
        store {
          class = "{{typeof(ScriptedStore).FullName}}, CretoAkka.Optional.Tests"
          plugin-dispatcher = akka.actor.default-dispatcher
          database = "{{_name}}"
        }
        """;

    public static Database Named(string name) => All[name];

    public void SetAway(bool isAway) =>
        Connection = isAway ? Task.FromException(new IOException("The database is away.")) : Task.CompletedTask;
}

/// <summary>A snapshot store that reads a bound of 0 or less as no bound, as the one for MongoDB does.</summary>
internal sealed class ScriptedStore(Config config) : SnapshotStore
{
    private readonly Database _database = Database.Named(config.GetString("database"));

    protected override async Task<SelectedSnapshot> LoadAsync(
        string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken)
    {
        await _database.Connection;
        return Matching(persistenceId, criteria).MaxBy(row => row.Metadata.SequenceNr)!;
    }

    protected override async Task SaveAsync(
        SnapshotMetadata metadata, object snapshot, CancellationToken cancellationToken)
    {
        _database.Saves.Enqueue(metadata);
        await _database.Connection;
        _database.Rows[(metadata.PersistenceId, metadata.SequenceNr)] = new(metadata, snapshot);
    }

    protected override Task DeleteAsync(SnapshotMetadata metadata, CancellationToken cancellationToken) =>
        Task.FromResult(_database.Rows.TryRemove((metadata.PersistenceId, metadata.SequenceNr), out _));

    protected override Task DeleteAsync(
        string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken) =>
        Task.WhenAll(Matching(persistenceId, criteria).Select(row => DeleteAsync(row.Metadata, cancellationToken)));

    private IEnumerable<SelectedSnapshot> Matching(string id, SnapshotSelectionCriteria criteria) =>
        _database.Rows.Values.Where(row => row.Metadata.PersistenceId == id
            && (criteria.MaxSequenceNr <= 0 || row.Metadata.SequenceNr <= criteria.MaxSequenceNr));
}
