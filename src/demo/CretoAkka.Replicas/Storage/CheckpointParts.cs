using System.Buffers.Binary;
using System.Security.Cryptography;
using CretoAkka.Pbft.Messages;

namespace CretoAkka.Replicas.Storage;

/// <summary>
/// The parts that a checkpoint is stored in. Says which of them the next checkpoint has to write. Immutable.
/// </summary>
/// <remarks>
/// The content itself decides where it is cut. So inserted bytes move the parts behind them, but do not change them.
/// Each part names the next one, because numbers in order would have to be written anew behind an insertion.
/// </remarks>
/// <param name="parts">The parts in order. The first has id 0.</param>
internal sealed class CheckpointParts(IReadOnlyList<CheckpointPart> parts)
{
    // A row of the longest part fits a page of SQLite.
    private const int Shortest = 1024;
    private const int Longest = 4000;

    // One place in 1,024 is a cut.
    private const int CutBits = 10;

    // A random number for each byte. The sum over the last bytes, the older shifted further, tells where a cut is.
    private static readonly ulong[] Noise =
        [.. Enumerable.Range(0, 256).Select(i => BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData([(byte)i])))];

    /// <summary>No checkpoint.</summary>
    public static readonly CheckpointParts None = new([]);

    /// <summary>What is to be written so that these parts become those of another checkpoint.</summary>
    public CheckpointChange ChangeTo(ReadOnlySpan<byte> content)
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

    private static List<Piece> Cut(ReadOnlySpan<byte> content)
    {
        var pieces = new List<Piece>();
        for (var at = 0; at < content.Length; at += pieces[^1].Length)
        {
            var piece = content.Slice(at, LengthOfFirst(content[at..]));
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

    // For each piece the index of the part whose row it takes; -1: a new row.
    private int[] FindRows(List<Piece> pieces)
    {
        var rows = new int[pieces.Count];
        Array.Fill(rows, -1);
        if (rows.Length == 0 || parts.Count == 0)
            return rows;
        var taken = new bool[parts.Count];
        (rows[0], taken[0]) = (0, true);
        TakeEqual(pieces, rows, taken);
        // A changed piece takes the row that the piece before it names already.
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
            // Equal pieces may be in several places: the one that follows keeps the order.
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
/// <param name="Next">The part after it; 0: none.</param>
/// <param name="At">Where its bytes are in the checkpoint.</param>
/// <param name="Length">How many they are.</param>
internal readonly record struct WrittenPart(long Id, long Next, int At, int Length);

/// <summary>What is to be written for a checkpoint.</summary>
/// <param name="After">The parts once it is written.</param>
/// <param name="Written">Rows that are new or replaced.</param>
/// <param name="Dropped">Rows that are deleted.</param>
internal sealed record CheckpointChange(
    CheckpointParts After, IReadOnlyList<WrittenPart> Written, IReadOnlyList<long> Dropped);
