using System.Buffers;
using CretoAkka.Pbft.Messages;

namespace CretoAkka.Pbft.Transfer;

/// <summary>
/// A state cut into parts of at most <see cref="MessageLimits.Chunk"/> bytes, each known by its digest. A part is its
/// level and then its content: at level 0 a piece of the state, above that the digests of the parts below. So the
/// digest of the root proves every part on its own, and a source that lies is found out by the first part it sends.
/// </summary>
internal sealed class StateTree
{
    /// <summary>Bytes of the state in a piece; the last one may have fewer.</summary>
    public const int PieceBytes = MessageLimits.Chunk - 1;

    /// <summary>Digests in a part above level 0; the last of a level may have fewer.</summary>
    public const int Fan = PieceBytes / Digest.Size;

    // The offset of each piece in the content. Parts above level 0 are small, so they are kept as they are sent.
    private readonly Dictionary<Digest, int> _pieces = [];
    private readonly Dictionary<Digest, Bytes> _above = [];

    // The digest of each piece, in the order of the state.
    private Digest[] _order = [];

    private StateTree(Bytes content) => Content = content;

    /// <summary>The state.</summary>
    public Bytes Content { get; }

    /// <summary>The digest of everything.</summary>
    public Digest Root { get; private set; }

    /// <summary>Whether the state is a single part.</summary>
    public bool IsOnePart => _above.Count == 0;

    /// <summary>The part that a digest names; null if there is none.</summary>
    public Bytes? Find(Digest digest) =>
        _pieces.TryGetValue(digest, out var at) ? Bytes.Of([0, .. PieceAt(Content.Span, at)])
        : _above.TryGetValue(digest, out var part) ? part
        : null;

    /// <summary>Cuts a state.</summary>
    /// <param name="content">The state.</param>
    /// <param name="earlier">An earlier state. Its pieces that are equal are not hashed again: comparing is faster.
    /// </param>
    public static StateTree Of(Bytes content, StateTree? earlier = null)
    {
        var tree = new StateTree(content);
        var below = new List<Digest>();
        for (var at = 0; at == 0 || at < content.Length; at += PieceBytes)
        {
            var piece = PieceAt(content.Span, at);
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
        at < Content.Length && PieceAt(Content.Span, at).SequenceEqual(piece) ? _order[at / PieceBytes] : null;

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
