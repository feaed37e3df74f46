using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Store;

namespace CretoAkka.Pbft.Checkpoints;

/// <summary>
/// The state that is identical at every replica after a given sequence number: the store, the client table and the
/// history digest. A checkpoint includes all three, because a store without its client table would execute a request
/// twice.
/// </summary>
internal sealed class ReplicatedState(IStateMachine store)
{
    public ClientTable Clients { get; private set; } = new();

    /// <summary>The hash chain of all executed batches; initially all zeros.</summary>
    public Digest History { get; private set; }

    public Digest StoreDigest => store.Digest();

    public void Ordered(Digest batch)
    {
        Span<byte> both = stackalloc byte[2 * Digest.Size];
        History.CopyTo(both);
        batch.CopyTo(both[Digest.Size..]);
        History = Digest.Of(both);
    }

    /// <summary>Executes a request, unless it or a later request of the same client was already executed.</summary>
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
        return Bytes.Join(head.Take(), store.Snapshot());
    }

    /// <summary>Restores a snapshot. Returns false and changes nothing if the snapshot is invalid.</summary>
    public bool TryRestore(Bytes snapshot)
    {
        var reader = new ByteReader(snapshot.Memory);
        var history = reader.Digest();
        var clients = ClientTable.Read(ref reader);
        var rest = reader.Rest();
        if (reader.Failed || !store.TryRestore(rest))
            return false;
        (History, Clients) = (history, clients);
        return true;
    }
}

/// <summary>
/// The timestamp and result of each client's last executed request, for exactly-once execution. Its size is bounded by
/// the client keys that the verifier holds. The table is part of the replicated state.
/// </summary>
internal sealed class ClientTable
{
    private readonly SortedDictionary<string, (long Timestamp, Bytes Result)> _last = new(StringComparer.Ordinal);

    public long LastTimestamp(string client) => _last.TryGetValue(client, out var last) ? last.Timestamp : -1;

    /// <summary>The result of a client's last executed request. The client must be in the table.</summary>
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
