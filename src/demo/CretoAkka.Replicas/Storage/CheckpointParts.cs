using System.Buffers.Binary;
using System.Security.Cryptography;
using CretoAkka.Pbft.Messages;

namespace CretoAkka.Replicas.Storage;

/// <summary>
/// The stored parts of a checkpoint. Determines which parts the next checkpoint must write. Immutable.
/// </summary>
/// <remarks>
/// Uses content-defined chunking, so an insertion shifts later parts without changing them. The parts form a linked
/// list, because sequential numbers would have to be rewritten after an insertion.
/// </remarks>
/// <param name="parts">The parts in order. The first has id 0.</param>
internal sealed class CheckpointParts(IReadOnlyList<CheckpointPart> parts)
{
    // A row with a part of the maximum length fits in one SQLite page.
    private const int Shortest = 1024;
    private const int Longest = 4000;

    // On average, one position in 1,024 is a chunk boundary.
    private const int CutBits = 10;

    // A pseudorandom number for each byte value, for the rolling hash that finds chunk boundaries. The hash sums the
    // numbers of the most recent bytes, shifting older ones further left.
    private static readonly ulong[] Noise =
        [.. Enumerable.Range(0, 256).Select(i => BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData([(byte)i])))];

    /// <summary>No checkpoint.</summary>
    public static readonly CheckpointParts None = new([]);

    /// <summary>Computes the writes and deletions that turn these parts into the given checkpoint.</summary>
    public CheckpointChange ChangeTo(Bytes content)
    {
        var pieces = Cut(content);
        var rows = FindRows(pieces);
        var last = parts.Count == 0 ? 0 : parts.Max(part => part.Id);
        var next = new CheckpointPart[pieces.Count];
        for (var i = 0; i < next.Length; i++)
            next[i] = new(rows[i] >= 0 ? parts[rows[i]].Id : i == 0 ? 0 : ++last, pieces[i].Digest);

        var written = new List<WrittenPart>();
        for (var i = 0; i < next.Length; i++)
        {
            var follower = IdAt(next, i + 1);
            if (rows[i] < 0 || parts[rows[i]] != next[i] || IdAt(parts, rows[i] + 1) != follower)
                written.Add(new(next[i].Id, follower, pieces[i].At, pieces[i].Length));
        }

        var kept = rows.ToHashSet();
        return new(new(next), written, [.. parts.Where((_, row) => !kept.Contains(row)).Select(part => part.Id)]);
    }

    private static long IdAt(IReadOnlyList<CheckpointPart> parts, int at) => at < parts.Count ? parts[at].Id : 0;

    private static List<Piece> Cut(Bytes content)
    {
        var pieces = new List<Piece>();
        Span<byte> buffer = stackalloc byte[Longest];
        for (var at = 0; at < content.Length; at += pieces[^1].Length)
        {
            var rest = content.Read(at, buffer);
            var piece = rest[..LengthOfFirst(rest)];
            pieces.Add(new(at, piece.Length, Digest.Of(piece)));
        }
        return pieces;
    }

    private static int LengthOfFirst(ReadOnlySpan<byte> content)
    {
        var end = Math.Min(content.Length, Longest);
        var sum = 0UL;
        for (var at = Shortest; at < end; at++)
        {
            sum = (sum << 1) + Noise[content[at]];
            if (sum >> (64 - CutBits) == 0)
                return at;
        }
        return end;
    }

    // Returns, for each piece, the index of the part whose row it reuses, or -1 if it needs a new row.
    private int[] FindRows(List<Piece> pieces)
    {
        var rows = new int[pieces.Count];
        Array.Fill(rows, -1);
        if (rows.Length == 0 || parts.Count == 0)
            return rows;
        var taken = new bool[parts.Count];
        (rows[0], taken[0]) = (0, true);
        TakeEqual(pieces, rows, taken);
        // A changed piece reuses the row that its predecessor already links to.
        for (var i = 1; i < rows.Length; i++)
            if (rows[i] < 0 && rows[i - 1] + 1 is > 0 and var row && row < taken.Length && !taken[row])
                (rows[i], taken[row]) = (row, true);
        return rows;
    }

    private void TakeEqual(List<Piece> pieces, int[] rows, bool[] taken)
    {
        var rowOf = new Dictionary<Digest, int>(parts.Count);
        for (var row = 1; row < parts.Count; row++)
            rowOf.TryAdd(parts[row].Digest, row);
        for (var (i, expected) = (1, 1); i < rows.Length; i++)
        {
            // Several rows may have the same content. Prefer the next row, which preserves the order.
            if (expected >= parts.Count || parts[expected].Digest != pieces[i].Digest)
                expected = rowOf.GetValueOrDefault(pieces[i].Digest, expected);
            if (expected < parts.Count && !taken[expected] && parts[expected].Digest == pieces[i].Digest)
                (rows[i], taken[expected]) = (expected++, true);
        }
    }

    private readonly record struct Piece(int At, int Length, Digest Digest);
}

/// <summary>A part of a checkpoint.</summary>
/// <param name="Id">The key of its row.</param>
/// <param name="Digest">The digest of its bytes.</param>
internal readonly record struct CheckpointPart(long Id, Digest Digest);

/// <summary>A part to be written.</summary>
/// <param name="Id">The key of its row.</param>
/// <param name="Next">The id of the next part, or 0 for the last part.</param>
/// <param name="At">The part's offset in the checkpoint.</param>
/// <param name="Length">The part's length in bytes.</param>
internal readonly record struct WrittenPart(long Id, long Next, int At, int Length);

/// <summary>The row changes needed to store a checkpoint.</summary>
/// <param name="After">The parts after the change.</param>
/// <param name="Written">Rows that are new or replaced.</param>
/// <param name="Dropped">Rows that are deleted.</param>
internal sealed record CheckpointChange(
    CheckpointParts After, IReadOnlyList<WrittenPart> Written, IReadOnlyList<long> Dropped);
