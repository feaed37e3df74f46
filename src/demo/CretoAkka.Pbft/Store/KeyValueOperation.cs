using System.Text;
using System.Text.Unicode;
using CretoAkka.Pbft.Messages;

namespace CretoAkka.Pbft.Store;

/// <summary>An operation on the key-value store.</summary>
public closed record KeyValueOperation
{
    private const byte PutTag = 1;
    private const byte GetTag = 2;

    private static readonly UTF8Encoding StrictUtf8 =
        new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    private KeyValueOperation(string key)
    {
        if (StrictUtf8.GetByteCount(key) is 0 or > KeyValueLimits.Key)
            throw new ArgumentException($"a key has 1 to {KeyValueLimits.Key} bytes of UTF-8", nameof(key));
        Key = key;
    }

    /// <summary>The key: 1 to <see cref="KeyValueLimits.Key"/> bytes of UTF-8.</summary>
    public string Key { get; }

    /// <summary>Stores a value under a key, replacing any existing value.</summary>
    public sealed record Put : KeyValueOperation
    {
        /// <summary>Stores <paramref name="value"/>, at most <see cref="KeyValueLimits.Value"/> bytes.</summary>
        /// <exception cref="ArgumentException">The key or the value is out of bounds.</exception>
        public Put(string key, Bytes value) : base(key) => Value = value.Length <= KeyValueLimits.Value
            ? value
            : throw new ArgumentException($"a value has at most {KeyValueLimits.Value} bytes", nameof(value));

        /// <summary>The value to store.</summary>
        public Bytes Value { get; }
    }

    /// <summary>Reads the value under a key. Ordered like a write, so that it sees every write before it.</summary>
    public sealed record Get : KeyValueOperation
    {
        /// <summary>Reads <paramref name="key"/>.</summary>
        /// <exception cref="ArgumentException">The key is out of bounds.</exception>
        public Get(string key) : base(key) { }
    }

    /// <summary>Encodes the operation for a request: tag, key length (2 bytes), key, value.</summary>
    public Bytes Encode()
    {
        var key = StrictUtf8.GetBytes(Key);
        var value = this is Put put ? put.Value : default;
        var tag = this is Put ? PutTag : GetTag;
        return Bytes.Of([tag, (byte)(key.Length >> 8), (byte)key.Length, .. key, .. value.Span]);
    }

    /// <summary>Decodes an operation from a client's untrusted bytes; null if they are invalid.</summary>
    public static KeyValueOperation? TryDecode(ReadOnlySpan<byte> operation)
    {
        if (operation is not [var tag, var high, var low, .. var rest])
            return null;
        var length = (high << 8) | low;
        if (length is 0 or > KeyValueLimits.Key || length > rest.Length || !Utf8.IsValid(rest[..length]))
            return null;

        var key = Encoding.UTF8.GetString(rest[..length]);
        var value = rest[length..];
        return tag switch
        {
            PutTag when value.Length <= KeyValueLimits.Value => new Put(key, Bytes.Of(value)),
            GetTag when value.IsEmpty => new Get(key),
            _ => null,
        };
    }
}

/// <summary>The status of a key-value operation. The values are part of the wire format.</summary>
public enum KeyValueStatus : byte
{
    /// <summary>The operation could not be decoded; nothing changed.</summary>
    Invalid = 0,

    /// <summary>The value is stored.</summary>
    Stored = 1,

    /// <summary>The key has a value.</summary>
    Found = 2,

    /// <summary>The key has no value.</summary>
    NotFound = 3,

    /// <summary>The store has no room for another key; nothing changed.</summary>
    Full = 4,
}

/// <summary>The result of an operation.</summary>
/// <param name="Status">The status of the operation.</param>
/// <param name="Value">The value that was found; empty otherwise.</param>
public readonly record struct KeyValueResult(KeyValueStatus Status, Bytes Value = default)
{
    /// <summary>Encodes the result for a reply: the status, then the value.</summary>
    public Bytes Encode() => Bytes.Of([(byte)Status, .. Value.Span]);

    /// <summary>Decodes a result; null if the bytes are invalid.</summary>
    public static KeyValueResult? TryDecode(ReadOnlySpan<byte> result) =>
        result is [var status, .. var value] && Enum.IsDefined((KeyValueStatus)status)
        && (value.IsEmpty || status == (byte)KeyValueStatus.Found)
            ? new(((KeyValueStatus)status), Bytes.Of(value))
            : null;
}

/// <summary>The bounds of the key-value store.</summary>
public static class KeyValueLimits
{
    /// <summary>A key, in bytes of UTF-8. At least one.</summary>
    public const int Key = 256;

    /// <summary>A value, in bytes.</summary>
    public const int Value = 8 * 1024;

    /// <summary>The default maximum number of keys in a store.</summary>
    public const int Keys = 1_000_000;
}
