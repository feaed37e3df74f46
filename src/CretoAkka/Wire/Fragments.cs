using System.Runtime.InteropServices;
using CretoAkka.Payloads;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Wire;

/// <summary>
/// Splits the frame of a large message for a peer of wire version 3, and joins the fragments of such a peer. Not
/// thread-safe.
/// </summary>
/// <remarks>
/// Akka.Remote copies a frame eight times. From 85,000 bytes on, each copy lies in the large object heap, which only a
/// full garbage collection frees. Fragments stay below that size. They are sent together and share the sequence number
/// of their message, so a message with a missing fragment is sent again like any lost one.
/// </remarks>
internal sealed class Fragments
{
    /// <summary>The size of each fragment but the last. It is part of the wire format.</summary>
    public const int Size = 64 * 1024;

    // Leaves room for the headers of the session and of Akka.Remote.
    private const int LargestWhole = 80_000;

    private readonly List<ReadOnlyMemory<byte>> _received = [];
    private (long Number, int Total) _message;

    /// <summary>Returns whether a frame is large enough to be split.</summary>
    public static bool AreNeededFor(Frame frame) =>
        frame is { IsBulk: false, Payloads: [{ Data.Length: > LargestWhole }] };

    /// <summary>Splits a frame with one message without copying it. The last fragment carries the marker.</summary>
    public static IEnumerable<Frame> Split(Frame frame)
    {
        var whole = frame.Payloads[0];
        var total = whole.Data.Length;
        for (var offset = 0; offset < total; offset += Size)
        {
            var end = Math.Min(offset + Size, total);
            yield return frame with
            {
                Payloads = [whole with { Data = whole.Data[offset..end] }],
                Fragment = new(offset, total),
                Marker = end == total ? frame.Marker : 0,
            };
        }
    }

    /// <summary>Returns whether a correct peer can have sent a fragment, of a message that is not too large.</summary>
    public static bool IsValid(in Payload payload, Fragment fragment, int maxBytes) =>
        fragment.Total <= maxBytes
        && fragment.Offset >= 0
        && fragment.Offset < fragment.Total
        && fragment.Offset % Size == 0
        && payload.Data.Length == Math.Min(Size, fragment.Total - fragment.Offset);

    /// <summary>
    /// Adds a valid fragment. Only one message is joined at a time, and only bytes that have arrived take memory.
    /// </summary>
    /// <returns>The whole message if this fragment completes it; otherwise null.</returns>
    public Payload? Join(in Payload payload, Fragment fragment)
    {
        var message = (payload.Number, fragment.Total);
        if (fragment.Offset == 0 && message != _message)
        {
            _received.Clear();
            _message = message;
        }
        if (message != _message || fragment.Offset / Size != _received.Count)
            return null; // A duplicate, or an earlier fragment was lost.
        // A peer could pad its frames, so that each fragment keeps a much larger array alive.
        var isPadded = MemoryMarshal.TryGetArray(payload.Data, out var frame) && frame.Array!.Length > LargestWhole;
        _received.Add(isPadded ? payload.Data.ToArray() : payload.Data);
        if (fragment.Offset + payload.Data.Length < fragment.Total)
            return null;

        var whole = GC.AllocateUninitializedArray<byte>(fragment.Total);
        for (var i = 0; i < _received.Count; i++)
            _received[i].CopyTo(whole.AsMemory(i * Size));
        _received.Clear();
        return payload with { Data = whole, IsUnshared = true };
    }
}
