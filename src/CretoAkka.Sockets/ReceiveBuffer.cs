using System.Buffers;

namespace CretoAkka.Sockets;

/// <summary>Collects the bytes of one connection, and lends out each frame where it lies. Not thread-safe.</summary>
/// <remarks>
/// A large frame is read into an array of its own from the shared pool, which its receiver may take instead of a copy.
/// That array grows only when it is full, so a peer cannot take much memory by announcing a frame.
/// </remarks>
internal sealed class ReceiveBuffer(Framing framing)
{
    private const int SmallBytes = 16 * 1024;
    private const int MaxFirstBytes = 128 * 1024;

    private readonly byte[] _small = new byte[SmallBytes];
    private byte[]? _large;
    private int _start;
    private int _end;

    private byte[] Bytes => _large ?? _small;

    /// <summary>Returns the room for the next read. Call <see cref="TryRead"/> first, until it returns false.</summary>
    public Memory<byte> GetRoom()
    {
        var rest = Bytes.AsSpan(_start.._end);
        var length = framing.LengthOf(rest) ?? 0;
        if (length > SmallBytes && (_large is null || rest.Length == _large.Length))
        {
            var outgrown = _large;
            _large = ArrayPool<byte>.Shared.Rent((int)Math.Min(length, Math.Max(MaxFirstBytes, 2L * rest.Length)));
            rest.CopyTo(_large);
            if (outgrown is not null)
                ArrayPool<byte>.Shared.Return(outgrown);
        }
        else if (_start > 0)
            rest.CopyTo(_small);
        (_start, _end) = (0, rest.Length);
        return _large is null ? _small.AsMemory(_end) : _large.AsMemory(_end..Math.Min(length, _large.Length));
    }

    public void Advance(int count) => _end += count;

    /// <summary>Removes the next frame. Returns false if that frame is not complete yet.</summary>
    /// <param name="payload">The payload, which is valid until the next read.</param>
    /// <param name="rented">The array of a large frame, which the caller must return to the pool, or null.</param>
    /// <exception cref="InvalidDataException">The length is negative or too large.</exception>
    public bool TryRead(out ReadOnlyMemory<byte> payload, out byte[]? rented)
    {
        (payload, rented) = (default, null);
        if (framing.LengthOf(Bytes.AsSpan(_start.._end)) is not { } length || length > _end - _start)
            return false;
        payload = Bytes.AsMemory(_start + Framing.HeaderLength, length - Framing.HeaderLength);
        (rented, _large) = (_large, null);
        _start += length;
        if (_start == _end)
            (_start, _end) = (0, 0);
        return true;
    }
}
