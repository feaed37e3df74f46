using System.Buffers;
using CretoAkka.Pbft.Messages;

namespace CretoAkka.Pbft.Transfer;

/// <summary>
/// A Merkle tree over a state, with parts of at most <see cref="MessageLimits.Chunk"/> bytes, each identified by its
/// digest. A part is a level byte followed by a piece of the state (level 0) or by the digests of its children. Each
/// part can be verified separately, starting from the root digest, so a lying source is detected at its first bad part.
/// </summary>
internal sealed class StateTree
{
    /// <summary>The size of a piece in bytes. The last piece may be shorter.</summary>
    public const int PieceBytes = MessageLimits.Chunk - 1;

    /// <summary>The number of digests in an inner part. The last part of a level may have fewer.</summary>
    public const int Fan = PieceBytes / Digest.Size;

    // The offset of each piece in the content. Inner parts are small, so they are stored in encoded form.
    private readonly Dictionary<Digest, int> _pieces = [];
    private readonly Dictionary<Digest, Bytes> _above = [];

    // The digest of each piece, ordered by offset.
    private Digest[] _order = [];

    private StateTree(Bytes content) => Content = content;

    public Bytes Content { get; }

    /// <summary>The root digest, which covers the whole state.</summary>
    public Digest Root { get; private set; }

    public bool IsOnePart => _above.Count == 0;

    /// <summary>The part with this digest; null if there is none.</summary>
    public Bytes? Find(Digest digest) =>
        _pieces.TryGetValue(digest, out var at) ? Bytes.Of([0, .. Content.Read(at, new byte[PieceBytes])])
        : _above.TryGetValue(digest, out var part) ? part
        : null;

    /// <summary>Builds the tree for a state.</summary>
    /// <param name="content">The state.</param>
    /// <param name="earlier">
    /// An earlier tree. The digests of unchanged pieces are reused, because comparing is faster than hashing.
    /// </param>
    public static StateTree Of(Bytes content, StateTree? earlier = null)
    {
        var tree = new StateTree(content);
        var below = new List<Digest>();
        Span<byte> buffer = stackalloc byte[PieceBytes];
        for (var at = 0; at == 0 || at < content.Length; at += PieceBytes)
        {
            var piece = content.Read(at, buffer);
            below.Add(earlier?.DigestOfEqual(piece, at) ?? DigestOf(piece));
            tree._pieces.TryAdd(below[^1], at);
        }

        tree._order = [.. below];
        for (byte level = 1; below.Count > 1; level++)
            below = [.. below.Chunk(Fan).Select(children => tree.AddAbove(level, children))];
        tree.Root = below[0];
        return tree;
    }

    /// <summary>The digest of the part that holds a piece of a state.</summary>
    public static Digest DigestOf(ReadOnlySpan<byte> piece)
    {
        var part = ArrayPool<byte>.Shared.Rent(MessageLimits.Chunk);
        part[0] = 0;
        piece.CopyTo(part.AsSpan(1));
        var digest = Digest.Of(part.AsSpan(0, piece.Length + 1));
        ArrayPool<byte>.Shared.Return(part);
        return digest;
    }

    /// <summary>The piece of a state at an offset.</summary>
    public static ReadOnlySpan<byte> PieceAt(ReadOnlySpan<byte> state, int at) =>
        state[at..Math.Min(at + PieceBytes, state.Length)];

    /// <summary>The digests in a part above level 0.</summary>
    public static IEnumerable<Digest> Children(Bytes part)
    {
        for (var at = 1; at + Digest.Size <= part.Length; at += Digest.Size)
            yield return Digest.FromBytes(part.Span.Slice(at, Digest.Size));
    }

    /// <summary>The level of a part: 0 holds a piece of the state, a higher one digests of the level below.</summary>
    public static int LevelOf(Bytes part) => part.Span[0];

    private Digest? DigestOfEqual(ReadOnlySpan<byte> piece, int at) =>
        at < Content.Length && Content.Read(at, stackalloc byte[PieceBytes]).SequenceEqual(piece)
            ? _order[at / PieceBytes]
            : null;

    private Digest AddAbove(byte level, Digest[] children)
    {
        var part = new byte[1 + (children.Length * Digest.Size)];
        part[0] = level;
        for (var i = 0; i < children.Length; i++)
            children[i].CopyTo(part.AsSpan(1 + (i * Digest.Size)));
        var digest = Digest.Of(part);
        _above[digest] = new(part);
        return digest;
    }
}
