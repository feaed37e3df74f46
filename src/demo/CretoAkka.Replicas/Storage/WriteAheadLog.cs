using System.Buffers.Binary;

namespace CretoAkka.Replicas.Storage;

/// <summary>
/// Checks a store's write-ahead log, and distinguishes corruption from a last transaction torn by a power failure.
/// </summary>
/// <remarks>
/// SQLite ignores everything from the first invalid frame on, even transactions that the replica has acted on. A
/// transaction is written only after the previous one is on disk, so an invalid frame means corruption if a later
/// transaction of the same log follows. Otherwise the frame belongs to the last transaction. Any part of that
/// transaction may be missing and the replica has not acted on it, so SQLite can safely drop it.
/// </remarks>
internal static class WriteAheadLog
{
    private const int HeaderBytes = 32;
    private const int FrameHeaderBytes = 24;

    // The smallest unit that a disk writes atomically.
    private const int Sector = 512;

    // The lowest bit gives the byte order of the checksums.
    private const uint Magic = 0x377f0682;

    /// <summary>Returns the path of a database's log.</summary>
    public static string Of(string database) => database + "-wal";

    /// <summary>Describes the damage to the log. Returns null if the log is intact, truncated or absent.</summary>
    /// <remarks>Also flushes the log to disk, because a killed process may have left an unflushed commit.</remarks>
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
        for (var (number, offset) = (1, (long)HeaderBytes); TryFill(log, frame); number++, offset += frame.Length)
        {
            var next = Checksum.Read(frame.AsSpan(16));
            var own = sum.AddFrame(frame, isBigEndian);
            // The previous frame's stored checksum may itself be damaged, so also try its computed checksum.
            var follows = own == next || (computed != sum && computed.AddFrame(frame, isBigEndian) == next);
            var isOfThisLog = frame.AsSpan(8, 8).SequenceEqual(header.AsSpan(16, 8));
            if (endsTransaction && follows && isOfThisLog)
                return string.Create(
                    System.Globalization.CultureInfo.InvariantCulture,
                    $"its write-ahead log is damaged before frame {number}");
            isWhole &= follows && isOfThisLog;
            // A header that spans two sectors may be torn, with half left from an older frame. Trust it only if its
            // checksum is valid.
            endsTransaction = !isWhole && BinaryPrimitives.ReadUInt32BigEndian(frame.AsSpan(4)) != 0
                && (follows || offset % Sector <= Sector - FrameHeaderBytes);
            (sum, computed) = (next, own);
        }
        return null;
    }

    private static bool TryFill(Stream log, byte[] buffer) =>
        log.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false) == buffer.Length;

    /// <summary>SQLite's cumulative checksum: each frame continues from the previous frame's checksum.</summary>
    private readonly record struct Checksum(uint First, uint Second)
    {
        public static Checksum Read(ReadOnlySpan<byte> bytes) =>
            new(BinaryPrimitives.ReadUInt32BigEndian(bytes), BinaryPrimitives.ReadUInt32BigEndian(bytes[4..]));

        /// <summary>Adds the frame's page number, commit field and page data, but not its salt.</summary>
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
