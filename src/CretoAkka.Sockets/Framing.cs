using System.Buffers;
using System.Buffers.Binary;

namespace CretoAkka.Sockets;

/// <summary>The format of a frame: the length of the payload in four bytes, and then the payload.</summary>
/// <param name="MaxLength">The length of the longest payload that a peer may send.</param>
/// <param name="IsBigEndian">The byte order of the length.</param>
internal sealed record Framing(int MaxLength, bool IsBigEndian)
{
    public const int HeaderLength = sizeof(int);

    /// <summary>Fills a buffer that has exactly the length of the frame.</summary>
    public void Write<T>(Span<byte> frame, T payload, SpanAction<byte, T> write)
        where T : allows ref struct
    {
        BinaryPrimitives.WriteInt32LittleEndian(frame, SwapIfBigEndian(frame.Length - HeaderLength));
        write(frame[HeaderLength..], payload);
    }

    /// <summary>Returns the length of the first frame with its header, or null if the header is not complete.</summary>
    /// <exception cref="InvalidDataException">The length is negative or too large.</exception>
    public int? LengthOf(ReadOnlySpan<byte> input)
    {
        if (!BinaryPrimitives.TryReadInt32LittleEndian(input, out var header))
            return null;
        var length = SwapIfBigEndian(header);
        if (length < 0 || length > MaxLength)
            throw new InvalidDataException(FormattableString.Invariant(
                $"it announced a frame of {length} bytes, and the limit is {MaxLength}"));
        return checked(HeaderLength + length);
    }

    private int SwapIfBigEndian(int value) => IsBigEndian ? BinaryPrimitives.ReverseEndianness(value) : value;
}
