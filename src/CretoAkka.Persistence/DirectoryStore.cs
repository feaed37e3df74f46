using System.Globalization;
using Akka.Actor;
using Akka.Persistence;
using Google.Protobuf;

namespace CretoAkka.Persistence;

/// <summary>
/// A snapshot store for bytes, with a file for each snapshot. File names and contents match those of Akka's local
/// store, so each store can read the other's files.
/// </summary>
/// <remarks>
/// Akka's local store is not used, for four reasons: it silently returns an older snapshot if the latest is damaged, it
/// fails permanently on a temporary file left by a killed process, it does not flush to disk, and it has one directory
/// for the whole actor system.
/// </remarks>
internal sealed class DirectoryStore : ReceiveActor
{
    private const string Temporary = ".tmp";

    private readonly string _directory;

    public static Props Props(string directory) => Akka.Actor.Props.Create(() => new DirectoryStore(directory))
        .WithDispatcher("akka.actor.default-blocking-io-dispatcher");

    /// <summary>Public only so that <see cref="Props"/> can create the actor.</summary>
    public DirectoryStore(string directory)
    {
        _directory = directory;
        Receive<LoadSnapshot>(m => Answer(() => Load(m), e => new LoadSnapshotFailed(e)));
        Receive<SaveSnapshot>(m => Answer(() => Save(m), e => new SaveSnapshotFailure(m.Metadata, e)));
        Receive<DeleteSnapshot>(m => Answer(() => Delete(m), e => new DeleteSnapshotFailure(m.Metadata, e)));
        Receive<DeleteSnapshots>(m => Answer(() => Delete(m), e => new DeleteSnapshotsFailure(m.Criteria, e)));
    }

    // The prefix of Akka's snapshot envelope, a protocol buffer: the id of the byte array serializer, then the field
    // tag of the payload.
    private static ReadOnlySpan<byte> Envelope => [0x08, 0x04, 0x12];

    private void Answer(Func<object> work, Func<Exception, object> failure)
    {
        try
        {
            Sender.Tell(work());
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Sender.Tell(failure(e));
        }
    }

    private LoadSnapshotResult Load(LoadSnapshot load)
    {
        foreach (var unfinished in Directory.GetFiles(_directory, $"{PrefixOf(load.PersistenceId)}*{Temporary}"))
            File.Delete(unfinished);
        var latest = Stored(load.PersistenceId, load.Criteria).MaxBy(found => (found.SequenceNr, found.Timestamp));
        return new(latest is null ? null : new(latest, Unwrap(File.ReadAllBytes(PathOf(latest)))), load.ToSequenceNr);
    }

    private SaveSnapshotSuccess Save(SaveSnapshot save)
    {
        // The temporary file always has the same name, so that failed attempts do not pile up files.
        var temporary = Path.Combine(_directory, Uri.EscapeDataString(save.Metadata.PersistenceId) + Temporary);
        Directory.CreateDirectory(_directory);
        using (var file = File.Create(temporary))
        {
            file.Write(save.Snapshot is BrokenFile broken ? broken.Bytes : Wrap((byte[])save.Snapshot));
            file.Flush(flushToDisk: true);
        }
        File.Move(temporary, PathOf(save.Metadata), overwrite: true);
        return new(save.Metadata);
    }

    private DeleteSnapshotSuccess Delete(DeleteSnapshot delete)
    {
        File.Delete(PathOf(delete.Metadata));
        return new(delete.Metadata);
    }

    private DeleteSnapshotsSuccess Delete(DeleteSnapshots delete)
    {
        foreach (var old in Stored(delete.PersistenceId, delete.Criteria))
            File.Delete(PathOf(old));
        return new(delete.Criteria);
    }

    private IEnumerable<SnapshotMetadata> Stored(string id, SnapshotSelectionCriteria criteria) =>
        from path in Directory.GetFiles(_directory, $"{PrefixOf(id)}*")
        let metadata = Parse(id, Path.GetFileName(path)[PrefixOf(id).Length..])
        where metadata?.SequenceNr <= criteria.MaxSequenceNr
        select metadata;

    // Parses the part of a file name after the id. Returns null if that part is not "number-ticks". For example, a
    // search for the id "a" also finds the files of the id "a-b", whose rest is "b-number-ticks".
    private static SnapshotMetadata? Parse(string id, string rest) =>
        rest.Split('-') is [var first, var second]
        && long.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        && long.TryParse(second, NumberStyles.None, CultureInfo.InvariantCulture, out var ticks)
        && ticks <= DateTime.MaxValue.Ticks
            ? new(id, number, new DateTime(ticks, DateTimeKind.Utc))
            : null;

    private static string PrefixOf(string id) => $"snapshot-{Uri.EscapeDataString(id)}-";

    private string PathOf(SnapshotMetadata snapshot) => Path.Combine(_directory, FormattableString.Invariant(
        $"{PrefixOf(snapshot.PersistenceId)}{snapshot.SequenceNr}-{snapshot.Timestamp.Ticks}"));

    private static byte[] Wrap(byte[] payload)
    {
        using var written = new MemoryStream();
        written.Write(Envelope);
        using (var output = new CodedOutputStream(written, leaveOpen: true))
            output.WriteBytes(UnsafeByteOperations.UnsafeWrap(payload));
        return written.ToArray();
    }

    private static object Unwrap(byte[] file)
    {
        if (!file.AsSpan().StartsWith(Envelope))
            return new BrokenFile(file);
        try
        {
            using var input = new CodedInputStream(file, Envelope.Length, file.Length - Envelope.Length);
            var payload = input.ReadBytes().ToByteArray();
            return input.IsAtEnd ? payload : new BrokenFile(file);
        }
        catch (InvalidProtocolBufferException)
        {
            return new BrokenFile(file);
        }
    }

    /// <summary>The content of a file that is not a valid snapshot. Saving it writes the same bytes again.</summary>
    private sealed record BrokenFile(byte[] Bytes) : INoSerializationVerificationNeeded;
}
