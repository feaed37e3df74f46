using System.Buffers;
using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;

namespace CretoAkka.Sockets;

/// <summary>The format of a frame: the length of the payload in four bytes, and then the payload.</summary>
/// <param name="MaxLength">The length of the longest payload that a peer may send.</param>
/// <param name="IsBigEndian">The byte order of the length.</param>
internal sealed record Framing(int MaxLength, bool IsBigEndian)
{
    public const int HeaderLength = sizeof(int);

    public void Write<T>(IBufferWriter<byte> output, int length, T payload, SpanAction<byte, T> write)
        where T : allows ref struct
    {
        var frame = output.GetSpan(HeaderLength + length); // In one piece, so that one system call sends it.
        BinaryPrimitives.WriteInt32LittleEndian(frame, SwapIfBigEndian(length));
        write(frame.Slice(HeaderLength, length), payload);
        output.Advance(HeaderLength + length);
    }

    /// <summary>Removes the first frame from the input. Returns false if that frame is not complete yet.</summary>
    /// <exception cref="InvalidDataException">The length is negative or too large.</exception>
    public bool TryRead(ref ReadOnlySequence<byte> input, [NotNullWhen(true)] out byte[]? payload)
    {
        payload = null;
        var reader = new SequenceReader<byte>(input);
        if (!reader.TryReadLittleEndian(out int header))
            return false;
        var length = SwapIfBigEndian(header);
        if (length < 0 || length > MaxLength)
            throw new InvalidDataException(FormattableString.Invariant(
                $"it announced a frame of {length} bytes, and the limit is {MaxLength}"));
        if (!reader.TryReadExact(length, out var bytes))
            return false;
        payload = GC.AllocateUninitializedArray<byte>(length);
        bytes.CopyTo(payload);
        input = input.Slice(bytes.End);
        return true;
    }

    private int SwapIfBigEndian(int value) => IsBigEndian ? BinaryPrimitives.ReverseEndianness(value) : value;
}
