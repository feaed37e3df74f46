using System.Buffers.Binary;

namespace CretoAkka.Replicas.Storage;

/// <summary>
/// The write-ahead log of a store: tells damage from a last transaction that was cut off by a loss of power.
/// </summary>
/// <remarks>
/// SQLite ignores everything from the first invalid frame on, and with it transactions that the replica has acted on.
/// A transaction is written only after the one before is on the disk. So an invalid frame is damage where a later
/// transaction of the same log follows. Without one it belongs to the last transaction: parts of that may be missing
/// in any order, nobody has acted on it, and SQLite is right to drop it.
/// </remarks>
internal static class WriteAheadLog
{
    private const int HeaderBytes = 32;
    private const int FrameHeaderBytes = 24;

    // The least that a disk writes as a whole.
    private const int Sector = 512;

    // The last bit says in which order the checksums take the bytes.
    private const uint Magic = 0x377f0682;

    /// <summary>Where the log of a database is.</summary>
    public static string Of(string database) => database + "-wal";

    /// <summary>Why the log of a database is damaged; null: it is whole, was cut off, or there is none.</summary>
    /// <remarks>Afterwards all that is in the log is on the disk: a killed process may have left a commit that was not.
    /// </remarks>
    /// <exception cref="IOException">The log cannot be read.</exception>
    public static string? WhyDamaged(string database)
    {
        var path = Of(database);
        if (!File.Exists(path))
            return null;
        using var file = new FileStream(
            path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
        RandomAccess.FlushToDisk(file.SafeFileHandle);
        return WhyDamaged(file);
    }

    private static string? WhyDamaged(Stream log)
    {
        var header = new byte[HeaderBytes];
        if (!TryFill(log, header))
            return null;
        var magic = BinaryPrimitives.ReadUInt32BigEndian(header);
        var isBigEndian = (magic & 1) != 0;
        var sum = Checksum.Read(header.AsSpan(24));
        // The header is on the disk before the first frame is written.
        if ((magic & ~1u) != Magic || default(Checksum).Add(header.AsSpan(0, 24), isBigEndian) != sum)
            return TryFill(log, header) && BinaryPrimitives.ReadUInt32BigEndian(header) != 0
                ? "the header of its write-ahead log is damaged"
                : null;

        var frame = new byte[FrameHeaderBytes + BinaryPrimitives.ReadInt32BigEndian(header.AsSpan(8))];
        var (isWhole, endsTransaction, computed) = (true, false, sum);
        for (var (number, place) = (1, (long)HeaderBytes); TryFill(log, frame); number++, place += frame.Length)
        {
            var next = Checksum.Read(frame.AsSpan(16));
            var own = sum.AddFrame(frame, isBigEndian);
            // The stored checksum of the frame before may be what is damaged: then this one continues the right one.
            var follows = own == next || (computed != sum && computed.AddFrame(frame, isBigEndian) == next);
            var isOfThisLog = frame.AsSpan(8, 8).SequenceEqual(header.AsSpan(16, 8));
            if (endsTransaction && follows && isOfThisLog)
                return string.Create(
                    System.Globalization.CultureInfo.InvariantCulture,
                    $"its write-ahead log is damaged before frame {number}");
            isWhole &= follows && isOfThisLog;
            // A header that lies in two sectors may be half of an older frame, unless its checksum is right.
            endsTransaction = !isWhole && BinaryPrimitives.ReadUInt32BigEndian(frame.AsSpan(4)) != 0
                && (follows || place % Sector <= Sector - FrameHeaderBytes);
            (sum, computed) = (next, own);
        }
        return null;
    }

    private static bool TryFill(Stream log, byte[] buffer) =>
        log.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false) == buffer.Length;

    /// <summary>SQLite's checksum: each frame continues that of the frame before.</summary>
    private readonly record struct Checksum(uint First, uint Second)
    {
        public static Checksum Read(ReadOnlySpan<byte> bytes) =>
            new(BinaryPrimitives.ReadUInt32BigEndian(bytes), BinaryPrimitives.ReadUInt32BigEndian(bytes[4..]));

        /// <summary>With the page's number, the transaction's end and the page; not with what marks the log.</summary>
        public Checksum AddFrame(ReadOnlySpan<byte> frame, bool isBigEndian) =>
            Add(frame[..8], isBigEndian).Add(frame[FrameHeaderBytes..], isBigEndian);

        public Checksum Add(ReadOnlySpan<byte> bytes, bool isBigEndian)
        {
            var (first, second) = (First, Second);
            for (; bytes.Length >= 8; bytes = bytes[8..])
            {
                first += Word(bytes, isBigEndian) + second;
                second += Word(bytes[4..], isBigEndian) + first;
            }
            return new(first, second);
        }

        private static uint Word(ReadOnlySpan<byte> bytes, bool isBigEndian) => isBigEndian
            ? BinaryPrimitives.ReadUInt32BigEndian(bytes)
            : BinaryPrimitives.ReadUInt32LittleEndian(bytes);
    }
}
