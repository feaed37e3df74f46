using CretoAkka.Pbft.Messages;

namespace CretoAkka.Pbft.Store;

/// <summary>A map of keys to values: the state machine that the demonstrator replicates. Not thread-safe.</summary>
/// <param name="maxKeys">
/// The maximum number of keys. Must be the same at every replica, because it affects results.
/// </param>
public sealed class KeyValueStore(int maxKeys = KeyValueLimits.Keys) : IStateMachine
{
    // A write replaces one page, so the store shares all other pages with its snapshots.
    private List<StorePage> _pages = [new(Above: "", Entries: default)];
    private Digest? _digest;

    /// <summary>How many keys have a value.</summary>
    public int Count { get; private set; }

    /// <inheritdoc/>
    public Bytes Apply(ReadOnlySpan<byte> operation) => (KeyValueOperation.TryDecode(operation) switch
    {
        KeyValueOperation.Put put => Put(put.Key, put.Value),
        KeyValueOperation.Get get => Get(get.Key),
        null => new(KeyValueStatus.Invalid),
    }).Encode();

    /// <summary>The digest of the snapshot. Computed on demand and cached until the next write.</summary>
    public Digest Digest() => _digest ??= Messages.Digest.OfSegments(Snapshot());

    /// <summary>Encodes all keys in ordinal order with their values. Each field is length-prefixed.</summary>
    public Bytes Snapshot()
    {
        var head = new ByteWriter();
        head.Number(Count);
        return Bytes.Join(_pages.Select(page => new Bytes(page.Entries)).Prepend(head.Take()));
    }

    /// <inheritdoc/>
    public bool TryRestore(Bytes snapshot)
    {
        var reader = new ByteReader(snapshot.Memory);
        var (count, whole) = (reader.Number(), new StorePage(Above: "", reader.Rest().Memory));
        if (reader.Failed || whole.Split(out var found) is not { } pages || found != count)
            return false;
        (_pages, Count, _digest) = (pages, found, null);
        return true;
    }

    private KeyValueResult Get(string key) =>
        _pages[PageOf(key)].Find(key) is { } value ? new(KeyValueStatus.Found, value) : new(KeyValueStatus.NotFound);

    private KeyValueResult Put(string key, Bytes value)
    {
        var index = PageOf(key);
        var isNew = _pages[index].Find(key) is null;
        if (isNew && Count >= maxKeys)
            return new(KeyValueStatus.Full);
        var changed = _pages[index].With(key, value);
        _pages[index] = changed[0];
        _pages.InsertRange(index + 1, changed[1..]);
        Count += isNew ? 1 : 0;
        _digest = null;
        return new(KeyValueStatus.Stored);
    }

    // Returns the last page that begins below a key. No key is empty, so there is always such a page.
    private int PageOf(string key)
    {
        var found = _pages.BinarySearch(new(key, default), StorePage.Order);
        return (found < 0 ? ~found : found) - 1;
    }
}
