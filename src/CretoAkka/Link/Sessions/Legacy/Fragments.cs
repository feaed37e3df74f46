using System.Runtime.InteropServices;
using CretoAkka.Payloads;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Sessions.Legacy;

/// <summary>
/// Splits the frame of a large message into fragments, and reassembles received fragments. Used only with peers of wire
/// version 3. Not thread-safe.
/// </summary>
/// <remarks>
/// Akka.Remote copies a frame eight times. A copy of 85,000 bytes or more goes to the large object heap, which only a
/// full garbage collection frees. Fragments stay below that size. All fragments of a message are sent together and
/// share its sequence number. If a fragment is lost, the whole message is sent again.
/// </remarks>
internal sealed class Fragments
{
    /// <summary>The size of each fragment but the last. It is part of the wire format.</summary>
    public const int Size = 64 * 1024;

    // The largest message that is not split. The rest of the 85,000 bytes is for the headers of the session and of
    // Akka.Remote.
    private const int MaxUnsplitSize = 80_000;

    private readonly List<ReadOnlyMemory<byte>> _received = [];
    private (long Number, int Total) _message;

    /// <summary>Returns whether a frame is large enough to be split.</summary>
    public static bool AreNeededFor(Frame frame) =>
        frame is { IsBulk: false, Payloads: [{ Data.Length: > MaxUnsplitSize }] };

    /// <summary>
    /// Splits a frame that holds a single message, without copying the data. The last fragment carries the marker.
    /// </summary>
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

    /// <summary>
    /// Returns whether a fragment has a valid offset and length, and its message has at most
    /// <paramref name="maxBytes"/> bytes.
    /// </summary>
    public static bool IsValid(in Payload payload, Fragment fragment, int maxBytes) =>
        fragment.Total <= maxBytes
        && fragment.Offset >= 0
        && fragment.Offset < fragment.Total
        && fragment.Offset % Size == 0
        && payload.Data.Length == Math.Min(Size, fragment.Total - fragment.Offset);

    /// <summary>
    /// Adds a valid fragment. Only one message is reassembled at a time. Its buffer is allocated only after all
    /// fragments have arrived.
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
        // A fragment points into the array of its frame. A malicious peer could pad that frame, so that a small
        // fragment keeps a much larger array alive. Copy such a fragment.
        var isPadded = MemoryMarshal.TryGetArray(payload.Data, out var frame) && frame.Array!.Length > MaxUnsplitSize;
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
