using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Store;

namespace CretoAkka.Pbft.Checkpoints;

/// <summary>
/// Everything that is the same at every replica after a place: the store, what makes execution exactly-once, and the
/// digest of all that was executed. A checkpoint is a snapshot of all of it: a store without its client table would run
/// a request twice.
/// </summary>
internal sealed class ReplicatedState(IStateMachine store)
{
    public ClientTable Clients { get; private set; } = new();

    /// <summary>Each batch hashed together with all before it; zeros at the start.</summary>
    public Digest History { get; private set; }

    public Digest StoreDigest => store.Digest();

    public void Ordered(Digest batch)
    {
        Span<byte> both = stackalloc byte[2 * Digest.Size];
        History.CopyTo(both);
        batch.CopyTo(both[Digest.Size..]);
        History = Digest.Of(both);
    }

    /// <summary>Runs a request, unless it or a later one of its client was run before.</summary>
    public bool TryExecute(Request request, out Bytes result)
    {
        result = default;
        if (request.Timestamp <= Clients.LastTimestamp(request.Sender))
            return false;
        result = store.Apply(request.Operation.Span);
        Clients.Executed(request.Sender, request.Timestamp, result);
        return true;
    }

    public Bytes Snapshot()
    {
        var head = new ByteWriter();
        head.Digest(History);
        Clients.Write(head);
        var content = store.Snapshot();
        var whole = new ByteWriter(head.Length + content.Length);
        whole.Rest(head.Take());
        whole.Rest(content);
        return whole.Take();
    }

    /// <summary>False if the bytes are no snapshot; then nothing has changed.</summary>
    public bool TryRestore(Bytes snapshot)
    {
        var reader = new ByteReader(snapshot.Memory);
        var history = reader.Digest();
        var clients = ClientTable.Read(ref reader);
        var rest = reader.Rest();
        if (reader.Failed || !store.TryRestore(rest.Span))
            return false;
        (History, Clients) = (history, clients);
        return true;
    }
}

/// <summary>
/// What makes execution exactly-once: each client's last executed timestamp and the result. It grows with the clients
/// whose keys the verifier holds. Part of the replicated state: every replica has the same after a place.
/// </summary>
internal sealed class ClientTable
{
    private readonly SortedDictionary<string, (long Timestamp, Bytes Result)> _last = new(StringComparer.Ordinal);

    public long LastTimestamp(string client) => _last.TryGetValue(client, out var last) ? last.Timestamp : -1;

    /// <summary>The result of the last executed request of a client that has one.</summary>
    public Bytes LastResult(string client) => _last[client].Result;

    public void Executed(string client, long timestamp, Bytes result) => _last[client] = (timestamp, result);

    public void Write(ByteWriter writer)
    {
        writer.Number(_last.Count);
        foreach (var (client, (timestamp, result)) in _last)
        {
            writer.Id(client);
            writer.Number(timestamp);
            writer.Block(result, MessageLimits.Result);
        }
    }

    public static ClientTable Read(ref ByteReader reader)
    {
        var table = new ClientTable();
        for (var left = reader.Number(); left > 0 && !reader.Failed; left--)
            table.Executed(reader.Id(), reader.Number(), reader.Block(MessageLimits.Result));
        return table;
    }
}
