using System.Globalization;

namespace CretoAkka.Pbft.Messages;

/// <summary>Immutable bytes that compare by content. The default value is empty.</summary>
public readonly struct Bytes : IEquatable<Bytes>
{
    private readonly ReadOnlyMemory<byte> _memory;
    private readonly JoinedBytes? _joined;

    /// <summary>Makes no copy. The caller guarantees that the memory is never modified afterwards.</summary>
    public Bytes(ReadOnlyMemory<byte> memory) => _memory = memory;

    private Bytes(JoinedBytes joined) => _joined = joined;

    /// <summary>Copies <paramref name="bytes"/>.</summary>
    public static Bytes Of(ReadOnlySpan<byte> bytes) => new(bytes.ToArray());

    /// <summary>Joins bytes without a copy, so that the versions of a large state share their memory.</summary>
    public static Bytes Join(params IEnumerable<Bytes> all) =>
        new(new JoinedBytes([.. all.SelectMany(bytes => bytes.Segments).Where(segment => !segment.IsEmpty)]));

    /// <summary>The bytes. This copies joined bytes, so read a large state with <see cref="Read"/>.</summary>
    public ReadOnlySpan<byte> Span => Memory.Span;

    /// <summary>The number of bytes.</summary>
    public int Length => _joined?.Length ?? _memory.Length;

    /// <summary>The memory that holds the bytes, in order.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> Segments => _joined?.Segments ?? [_memory];

    internal ReadOnlyMemory<byte> Memory => _joined?.ToArray() ?? _memory;

    /// <summary>Returns as many bytes from an offset as fit a buffer. The result may be in that buffer.</summary>
    public ReadOnlySpan<byte> Read(int at, Span<byte> buffer)
    {
        buffer = buffer[..Math.Min(buffer.Length, Length - at)];
        if (_joined is null)
            return _memory.Span.Slice(at, buffer.Length);
        _joined.CopyTo(at, buffer);
        return buffer;
    }

    /// <inheritdoc/>
    public bool Equals(Bytes other) => Span.SequenceEqual(other.Span);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => obj is Bytes other && Equals(other);

    /// <inheritdoc/>
    public override int GetHashCode()
    {
        var hash = new HashCode();
        hash.AddBytes(Span);
        return hash.ToHashCode();
    }

    /// <summary>Shows only the length, because the content may be confidential and must not be logged.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Length} bytes");

    /// <summary>Equal content.</summary>
    public static bool operator ==(Bytes left, Bytes right) => left.Equals(right);

    /// <summary>Different content.</summary>
    public static bool operator !=(Bytes left, Bytes right) => !left.Equals(right);
}
