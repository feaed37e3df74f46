using CretoAkka.Core.Sessions;
using CretoAkka.Simulation.Engine;

namespace CretoAkka.Simulation.Links;

/// <summary>
/// Reassembles large messages from the chunks of one stream. It counts the bytes and does not copy them.
/// </summary>
/// <remarks>
/// The library refuses a chunk that does not continue its message, because a malicious peer can send one. In the
/// simulator only replicas lie, and their links do not. So such a chunk is a fault of the link, and ends the run.
/// </remarks>
internal sealed class ParcelJoiner
{
    private Parcel? _parcel;
    private int _length;
    private long _nextNumber;

    /// <summary>Adds the next chunk of the stream, and returns whether the chunk completes its message.</summary>
    public bool Add(long number, Parcel parcel, Chunk chunk)
    {
        if (chunk.Offset == 0)
            (_parcel, _length, _nextNumber) = (parcel, 0, number);
        ViolationException.Unless(
            parcel == _parcel && number == _nextNumber && chunk.Offset == _length
            && chunk.Total == parcel.Bytes && chunk.Length <= chunk.Total - chunk.Offset, "queues",
            $"{chunk} with the number {number} does not continue its message: {parcel.Message}");
        (_length, _nextNumber) = (_length + chunk.Length, number + 1);
        return _length == chunk.Total;
    }

    /// <summary>Discards the unfinished message if the stream has moved past the number of its next chunk.</summary>
    public void ReleaseIfPassed(long received)
    {
        if (received >= _nextNumber)
            _parcel = null;
    }
}
