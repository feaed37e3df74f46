using CretoAkka.Pbft.Messages;

namespace CretoAkka.Pbft.Transfer;

/// <summary>
/// Assembles a state from the parts of its <see cref="StateTree"/>, received in any order and from any source. Reuses
/// unchanged pieces of an earlier state.
/// </summary>
internal sealed class StateAssembly
{
    private readonly EarlierState _earlier;

    // The missing parts by offset, and the offsets of each part. Identical parts may occur at several offsets.
    private readonly SortedDictionary<int, Digest> _missing = [];
    private readonly Dictionary<Digest, List<int>> _positions = [];

    // The offsets of the pieces already assembled.
    private readonly Dictionary<Digest, int> _pieces = [];
    private byte[] _content = [];
    private int _length;

    /// <summary>Begins with an earlier state, which may be empty.</summary>
    public StateAssembly(Digest root, Bytes earlier)
    {
        _earlier = new(earlier);
        Miss(root, 0);
    }

    public bool IsComplete => _missing.Count == 0;

    /// <summary>The number of pieces reused from the earlier state.</summary>
    public int Found { get; private set; }

    /// <summary>The parts known to be missing, ordered by offset.</summary>
    public IEnumerable<Digest> Missing => _missing.Values;

    public bool Misses(Digest part) => _positions.ContainsKey(part);

    /// <summary>
    /// The state once it is complete. Before that, the bytes of missing pieces are undefined.
    /// </summary>
    public Bytes Content => new(_content.AsMemory(0, _length));

    /// <summary>Adds a part, which must be one of the missing parts.</summary>
    public void Add(Digest digest, Bytes part)
    {
        _positions.Remove(digest, out var positions);
        foreach (var at in positions!)
            _missing.Remove(at);
        foreach (var at in positions)
            Add(digest, part, at);
    }

    private void Add(Digest digest, Bytes part, int at)
    {
        if (StateTree.LevelOf(part) > 0)
        {
            Open(part, at);
            return;
        }

        Put(part.Span[1..], at);
        _pieces[digest] = at;
        _earlier.Align(at, part.Span[1..]);
        for (var next = at + StateTree.PieceBytes; TryFind(next); next += StateTree.PieceBytes)
        {
            // TryFind copies the following pieces from the earlier state, up to the next changed piece.
        }
    }

    private void Open(Bytes part, int at)
    {
        var step = StateTree.PieceBytes;
        for (var level = StateTree.LevelOf(part); level > 1; level--)
            step *= StateTree.Fan;
        // The root tells the size, so the content is allocated once.
        if (_content.Length == 0)
            _content = new byte[part.Length / Digest.Size * step];
        foreach (var child in StateTree.Children(part))
        {
            Miss(child, at);
            TryFind(at);
            at += step;
        }
    }

    private void Miss(Digest part, int at)
    {
        if (_pieces.TryGetValue(part, out var same))
        {
            Put(StateTree.PieceAt(_content.AsSpan(0, _length), same), at);
            return;
        }

        _missing[at] = part;
        if (_positions.TryGetValue(part, out var positions))
            positions.Add(at);
        else
            _positions[part] = [at];
    }

    // Skips a part that is missing at several offsets. That is rare, and the part is requested only once.
    private bool TryFind(int at)
    {
        if (!_missing.TryGetValue(at, out var digest) || _positions[digest].Count > 1
            || _earlier.Find(at, digest) is not { } piece)
            return false;
        _missing.Remove(at);
        _positions.Remove(digest);
        _pieces[digest] = at;
        Put(piece.Span, at);
        Found++;
        return true;
    }

    private void Put(ReadOnlySpan<byte> piece, int at)
    {
        var end = at + piece.Length;
        if (end > _content.Length)
            Array.Resize(ref _content, Math.Max(end, 2 * _content.Length));
        piece.CopyTo(_content.AsSpan(at));
        _length = Math.Max(_length, end);
    }
}

/// <summary>
/// Finds pieces of a later state in an earlier one. Most bytes are unchanged, but shifted by the writes in between.
/// Guesses the offset of each piece and verifies the guess by digest.
/// </summary>
/// <param name="content">The earlier state. It may be incomplete.</param>
internal sealed class EarlierState(Bytes content)
{
    // A run of this many bytes rarely occurs twice in a state, except in repetitive data.
    private const int AnchorBytes = 64;
    private const int MostAnchors = 4;

    // The largest change in shift that is searched for between one piece and the next.
    private const int Reach = 1024 * 1024;

    private readonly byte[] _window = new byte[Math.Min(content.Length, 2 * Reach)];

    // The offset in the earlier state minus the offset in the later one, as it was for the last piece.
    private int _shift;

    /// <summary>The piece at an offset of the later state; null if the earlier state does not have it.</summary>
    public Bytes? Find(int at, Digest digest)
    {
        var here = at + _shift;
        if (here < 0 || here >= content.Length)
            return null;
        var piece = content.Read(here, stackalloc byte[StateTree.PieceBytes]);
        return StateTree.DigestOf(piece) == digest ? Bytes.Of(piece) : null;
    }

    /// <summary>
    /// Updates the shift by locating the end of a received piece in the earlier state. The next piece is expected
    /// there.
    /// </summary>
    public void Align(int at, ReadOnlySpan<byte> piece)
    {
        var tried = 0;
        for (var end = piece.Length; end >= AnchorBytes && tried < MostAnchors; end -= AnchorBytes)
        {
            var anchor = piece[(end - AnchorBytes)..end];
            if (piece.IndexOf(anchor) < end - AnchorBytes)
                continue; // A repeated anchor does not identify an offset.
            tried++;
            if (ShiftOf(at + end - AnchorBytes, anchor) is not { } shift)
                continue;
            _shift = shift;
            return;
        }
    }

    private int? ShiftOf(int at, ReadOnlySpan<byte> anchor)
    {
        var from = Math.Clamp(at + _shift - Reach, 0, content.Length);
        var to = Math.Clamp(at + _shift + Reach, from, content.Length);
        var found = content.Read(from, _window.AsSpan(0, to - from)).IndexOf(anchor);
        return found < 0 ? null : from + found - at;
    }
}
