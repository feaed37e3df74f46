using CretoAkka.Pbft.Messages;

namespace CretoAkka.Pbft.Transfer;

/// <summary>
/// Fetches the state of a stable checkpoint, part by part. Requests the root part from one source, and tries the next
/// source if nothing arrives for a whole interval. Requests the other parts from all sources in parallel, skipping
/// those that delivered none of their parts for a whole interval.
/// </summary>
internal sealed class StateTransfer(int replicas, int self)
{
    /// <summary>The maximum number of parts in one request. They fit into an ordinary answer of 64 KiB.</summary>
    public const int MostAsked = 3;

    /// <summary>The size of the answer to one request, including signatures.</summary>
    public const int AnswerBytes = MostAsked * (MessageLimits.Chunk + 1024);

    private const int MostOwed = 16;

    // Which source was asked for a part.
    private readonly Dictionary<Digest, int> _asked = [];
    private readonly int[] _owes = new int[replicas];
    private readonly bool[] _hasBrought = new bool[replicas];
    private readonly HashSet<int> _silent = [];

    private StateAssembly? _assembly;
    private bool _isBegun;
    private int _source = -1;

    // Parts to ask for at once. It starts at one, because the earlier state may have the parts that follow.
    private int _pace;

    /// <summary>The checkpoint being fetched; null if no transfer is in progress.</summary>
    public StableProof? Target { get; private set; }

    /// <summary>
    /// Starts a transfer, or switches to a later checkpoint because the sources may have discarded the earlier one.
    /// </summary>
    /// <param name="target">The checkpoint.</param>
    /// <param name="own">This replica's last state. Parts that did not change are taken from it.</param>
    public void Begin(StableProof target, Bytes own)
    {
        if (Target?.Sequence >= target.Sequence)
            return;
        Target = target;
        _assembly = new(target.State, _isBegun ? _assembly!.Content : own);
        _isBegun = false;
        _pace = 1;
        _silent.Clear();
        Forget();
        if (_source < 0)
            NextSource();
    }

    public void End()
    {
        Target = null;
        _assembly = null;
        _isBegun = false;
        Forget();
    }

    /// <summary>Called once per STATUS interval. Undelivered parts are then requested from other sources.</summary>
    public void Tick()
    {
        for (var source = 0; source < replicas; source++)
        {
            if (_hasBrought[source])
                _silent.Remove(source);
            else if (_owes[source] > 0)
                _silent.Add(source);
        }

        if (_silent.Count >= replicas - 1)
            _silent.Clear();
        if (!Array.Exists(_hasBrought, brought => brought))
            NextSource();
        Array.Clear(_hasBrought);
        Forget();
    }

    /// <summary>The requests that are due, each with its source and parts.</summary>
    public IEnumerable<(int Source, ValueList<Digest> Parts)> Next()
    {
        if (_assembly is null || (!_isBegun && _asked.Count > 0))
            return [];
        int[] sources = _isBegun ? [.. Willing()] : [_source];
        var room = Math.Min(_pace - _asked.Count, sources.Length * MostAsked);
        Digest[] parts = [.. _assembly.Missing.Where(part => !_asked.ContainsKey(part)).Take(room)];
        if (parts.Length == 0)
            return [];
        var each = (parts.Length + sources.Length - 1) / sources.Length;
        return [.. parts.Chunk(each).Zip(sources, Ask)];
    }

    // The responsive sources that have capacity for another request.
    private IEnumerable<int> Willing() => Enumerable.Range(0, replicas)
        .Select(i => (_source + i) % replicas)
        .Where(source => source != self && !_silent.Contains(source) && _owes[source] <= MostOwed - MostAsked);

    private (int Source, ValueList<Digest> Parts) Ask(Digest[] parts, int source)
    {
        foreach (var part in parts)
            _asked[part] = source;
        _owes[source] += parts.Length;
        return (source, [.. parts]);
    }

    /// <summary>
    /// Whether a delivered part is still missing. It may have been found in the earlier state after it was requested.
    /// </summary>
    private bool Awaits(Digest part, int sender)
    {
        if (_assembly?.Misses(part) == true)
            return true;
        _hasBrought[sender] |= Arrived(part);
        return false;
    }

    /// <summary>Adds a part. Returns false if it is not one of the missing parts.</summary>
    public bool TryAdd(Bytes part, int sender)
    {
        var digest = Digest.Of(part.Span);
        if (!Awaits(digest, sender))
            return false;
        Arrived(digest);
        _hasBrought[sender] = true;
        var found = _assembly!.Found;
        _assembly.Add(digest, part);
        _isBegun = true;
        _pace = _assembly.Found > found ? 1 : _pace + 1;
        return true;
    }

    private bool Arrived(Digest part)
    {
        if (!_asked.Remove(part, out var source))
            return false;
        _owes[source]--;
        return true;
    }

    /// <summary>The complete state; null until all parts have arrived.</summary>
    public Bytes? Result => _assembly is { IsComplete: true } ? _assembly.Content : null;

    private void Forget()
    {
        _asked.Clear();
        Array.Clear(_owes);
    }

    private void NextSource()
    {
        _source = (_source + 1) % replicas;
        if (_source == self)
            _source = (_source + 1) % replicas;
    }
}
