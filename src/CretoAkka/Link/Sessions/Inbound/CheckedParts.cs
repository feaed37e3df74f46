using System.Buffers;
using System.Runtime.InteropServices;

namespace CretoAkka.Sessions.Inbound;

/// <summary>Splits bytes into parts, and runs a check whenever a parser moves on to one of them.</summary>
/// <remarks>A stream would not do, because System.Text.Json reads it ahead for every custom converter.</remarks>
internal static class CheckedParts
{
    private const int PartBytes = 16 * 1024;

    /// <param name="bytes">The bytes, which must not be empty.</param>
    /// <param name="check">Throws to end the parsing.</param>
    public static ReadOnlySequence<byte> Of(ReadOnlyMemory<byte> bytes, Action check)
    {
        Segment? first = null, last = null;
        for (var at = (bytes.Length - 1) / PartBytes * PartBytes; at >= 0; at -= PartBytes)
        {
            first = new(new Part(bytes[at..Math.Min(bytes.Length, at + PartBytes)], check).Memory, at, first);
            last ??= first;
        }
        return new(first!, 0, last!, last!.Memory.Length);
    }

    private sealed class Segment : ReadOnlySequenceSegment<byte>
    {
        public Segment(ReadOnlyMemory<byte> bytes, int at, Segment? next) =>
            (Memory, RunningIndex, Next) = (bytes, at, next);
    }

    private sealed class Part(ReadOnlyMemory<byte> bytes, Action check) : MemoryManager<byte>
    {
        public override Span<byte> GetSpan()
        {
            check();
            return MemoryMarshal.AsMemory(bytes).Span;
        }

        public override MemoryHandle Pin(int elementIndex = 0) => bytes[elementIndex..].Pin();

        public override void Unpin()
        {
        }

        protected override void Dispose(bool disposing)
        {
        }
    }
}
