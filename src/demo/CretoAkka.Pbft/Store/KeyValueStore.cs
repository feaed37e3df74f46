using System.Text;
using CretoAkka.Pbft.Messages;

namespace CretoAkka.Pbft.Store;

/// <summary>A map of keys to values: the state machine that the demonstrator replicates. Not thread-safe.</summary>
/// <param name="maxKeys">
/// The maximum number of keys. Must be the same at every replica, because it affects results.
/// </param>
public sealed class KeyValueStore(int maxKeys = KeyValueLimits.Keys) : IStateMachine
{
    private SortedDictionary<string, Bytes> _values = new(StringComparer.Ordinal);
    private Digest? _digest;

    /// <summary>How many keys have a value.</summary>
    public int Count => _values.Count;

    /// <inheritdoc/>
    public Bytes Apply(ReadOnlySpan<byte> operation) => (KeyValueOperation.TryDecode(operation) switch
    {
        KeyValueOperation.Put put => Put(put.Key, put.Value),
        KeyValueOperation.Get get => Get(get.Key),
        _ => new(KeyValueStatus.Invalid),
    }).Encode();

    /// <summary>The digest of the snapshot. Computed on demand and cached until the next write.</summary>
    public Digest Digest() => _digest ??= Messages.Digest.Of(Snapshot().Span);

    /// <summary>Encodes all keys in ordinal order with their values. Each field is length-prefixed.</summary>
    public Bytes Snapshot()
    {
        // Allocate the exact size, so that a large store is not copied again each time the buffer grows.
        var writer = new ByteWriter(sizeof(long) + _values.Sum(
            pair => (2 * sizeof(ushort)) + Encoding.UTF8.GetByteCount(pair.Key) + pair.Value.Length));
        writer.Number(_values.Count);
        foreach (var (key, value) in _values)
        {
            writer.Block(Bytes.Of(Encoding.UTF8.GetBytes(key)), KeyValueLimits.Key);
            writer.Block(value, KeyValueLimits.Value);
        }

        return writer.Take();
    }

    /// <inheritdoc/>
    public bool TryRestore(ReadOnlySpan<byte> snapshot)
    {
        var reader = new ByteReader(snapshot.ToArray());
        var values = new SortedDictionary<string, Bytes>(StringComparer.Ordinal);
        var last = "";
        for (var left = reader.Number(); left > 0 && !reader.Failed; left--)
        {
            var key = reader.Text(KeyValueLimits.Key);
            if (string.CompareOrdinal(key, last) <= 0)
                reader.Fail(DecodeError.NotCanonical);
            else
                values.Add(last = key, reader.Block(KeyValueLimits.Value));
        }

        reader.End();
        if (reader.Failed)
            return false;
        _values = values;
        _digest = null;
        return true;
    }

    private KeyValueResult Get(string key) => _values.TryGetValue(key, out var value)
        ? new(KeyValueStatus.Found, value)
        : new(KeyValueStatus.NotFound);

    private KeyValueResult Put(string key, Bytes value)
    {
        if (_values.Count >= maxKeys && !_values.ContainsKey(key))
            return new(KeyValueStatus.Full);
        _values[key] = value;
        _digest = null;
        return new(KeyValueStatus.Stored);
    }
}
