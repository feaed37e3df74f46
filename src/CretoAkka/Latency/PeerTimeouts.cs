using System.Collections.Concurrent;
using CretoAkka.Core.Latency;
using CretoAkka.Gates;

namespace CretoAkka.Latency;

/// <summary>
/// The adaptive timeouts of all peers, one for each kind of call. <see cref="Recompute"/> reads the latencies that the
/// gates have recorded, and updates each timeout. Not thread-safe, except <see cref="IsDue"/>.
/// </summary>
/// <remarks>Peers without new samples cost nothing, because most peers are idle most of the time.</remarks>
internal sealed class PeerTimeouts
{
    private readonly Dictionary<PeerId, TrackedPeer[]> _peers = [];
    private readonly ConcurrentQueue<TrackedPeer> _news = [];
    private readonly List<TrackedPeer> _read = [];

    // The timeouts that depend on those of the other peers, and the median of each of their kinds.
    private readonly HashSet<TrackedPeer> _limited = [];
    private readonly Dictionary<string, TimeSpan> _medians = new(StringComparer.Ordinal);
    private volatile bool _moved;

    /// <summary>Whether <see cref="Recompute"/> would do anything. Any thread may ask.</summary>
    public bool IsDue => _moved || !_news.IsEmpty;

    /// <summary>
    /// Adds a peer, or applies its changed settings and new kinds. A peer whose settings have no adaptive timeout keeps
    /// its request timeout.
    /// </summary>
    public void Track(CircuitGate gate)
    {
        LatencyRecorder[] recorders = [gate.Latency, .. gate.Kinds.All];
        var settings = gate.Peer.Settings;
        if (settings.AdaptiveTimeout is { } policy)
        {
            _peers[gate.Peer.Id] = Array.ConvertAll(recorders, recorder => Track(gate, recorder, policy));
            return;
        }
        Remove(gate.Peer.Id);
        foreach (var recorder in recorders)
        {
            recorder.Forget();
            recorder.Timeout = settings.RequestTimeout;
        }
    }

    /// <summary>Removes a peer.</summary>
    public void Remove(PeerId peer)
    {
        if (!_peers.Remove(peer, out var removed))
            return;
        foreach (var kind in removed)
        {
            kind.Recorder.Reader = null;
            _limited.Remove(kind);
        }
        _moved = true;
    }

    /// <summary>
    /// A new process runs at the peer's address, or the peer has recovered from an outage: older samples no longer
    /// count.
    /// </summary>
    public void BeginIncarnation(PeerId peer)
    {
        foreach (var kind in _peers.GetValueOrDefault(peer, []))
        {
            kind.Recorder.Drain(kind.Timeout); // These samples predate the restart or outage.
            kind.Timeout.BeginIncarnation();
            kind.HasNews();
        }
    }

    /// <summary>Updates the timeouts from the latencies recorded so far.</summary>
    public void Recompute()
    {
        if (!IsDue)
            return;
        Read();
        // A new sample or a changed timeout may change the median, and with it every timeout that the median limits.
        _medians.Clear();
        foreach (var peer in _limited)
        {
            if (!_medians.ContainsKey(peer.Recorder.Kind))
                _medians[peer.Recorder.Kind] = MedianOf(peer.Recorder.Kind);
        }
        _moved = false;
        foreach (var peer in _read)
            Apply(peer);
        foreach (var peer in _limited)
            Apply(peer);
    }

    private TrackedPeer Track(CircuitGate gate, LatencyRecorder recorder, AdaptiveTimeoutPolicy policy)
    {
        if (recorder.Reader is TrackedPeer tracked)
            tracked.Timeout.Follow(policy);
        else
            recorder.Reader = tracked = new(gate, recorder, new PeerTimeout(policy), _news);
        tracked.HasNews(); // Samples may have arrived before tracking began.
        return tracked;
    }

    private TimeSpan MedianOf(string kind) => PeerTimeout.MedianOf(
        _peers.Values.SelectMany(kinds => kinds).Where(p => p.Recorder.Kind == kind).Select(p => p.Timeout));

    private void Read()
    {
        _read.Clear();
        for (var left = _news.Count; left > 0 && _news.TryDequeue(out var peer); left--)
        {
            peer.BeginReading();
            if (peer.Recorder.Reader != peer)
                continue; // It was removed.
            if (_peers[peer.Gate.Peer.Id].Length <= peer.Gate.Kinds.All.Length)
                Track(peer.Gate); // A call has named a new kind.
            var (latency, timeout) = (peer.Recorder, peer.Timeout);
            if (latency.Drain(timeout) > 0)
            {
                timeout.Expire(peer.Gate.Now);
                latency.Publish(timeout.Window);
            }
            if (latency.IsChoosing)
                peer.HasNews();
            _read.Add(peer);
            if (timeout.DependsOnMedian)
                _limited.Add(peer);
            else
                _limited.Remove(peer);
        }
    }

    private void Apply(TrackedPeer peer)
    {
        var before = peer.Timeout.InForce;
        peer.Recorder.Timeout = peer.Timeout.Recompute(_medians.GetValueOrDefault(peer.Recorder.Kind));
        _moved |= peer.Timeout.InForce != before;
    }
}

/// <summary>One adaptive timeout of a peer. It enqueues itself when it has new samples.</summary>
/// <param name="gate">The gate of the peer.</param>
/// <param name="recorder">The latencies of one kind of its calls.</param>
/// <param name="timeout">Its timeout.</param>
/// <param name="news">The queue of timeouts with new samples.</param>
internal sealed class TrackedPeer(
    CircuitGate gate, LatencyRecorder recorder, PeerTimeout timeout, ConcurrentQueue<TrackedPeer> news) : ISampleReader
{
    private int _isQueued;

    /// <summary>The gate of the peer.</summary>
    public CircuitGate Gate => gate;

    /// <summary>The latencies that the timeout follows.</summary>
    public LatencyRecorder Recorder => recorder;

    /// <summary>The adaptive timeout. Not thread-safe: only <see cref="PeerTimeouts"/> may use it.</summary>
    public PeerTimeout Timeout => timeout;

    /// <inheritdoc/>
    public void HasNews()
    {
        if (Volatile.Read(ref _isQueued) == 0 && Interlocked.Exchange(ref _isQueued, 1) == 0)
            news.Enqueue(this);
    }

    /// <summary>Lets the next sample enqueue this timeout again. Only for the one reader.</summary>
    public void BeginReading() => Interlocked.Exchange(ref _isQueued, 0);
}
