using System.Collections.Concurrent;
using CretoAkka.Core.Latency;
using CretoAkka.Gates;

namespace CretoAkka.Latency;

/// <summary>
/// The adaptive timeouts of all peers, one for each session and kind of call. <see cref="Recompute"/> reads the
/// recorded latencies, and updates each timeout. Not thread-safe, except <see cref="IsDue"/>.
/// </summary>
/// <remarks>Most peers are idle most of the time, so only peers with new samples are read.</remarks>
internal sealed class PeerTimeouts
{
    private readonly Dictionary<PeerId, TrackedPeer[]> _peers = [];
    private readonly ConcurrentQueue<TrackedPeer> _withNewSamples = [];
    private readonly List<TrackedPeer> _read = [];

    // _limited contains the timeouts that are long enough to be capped by the median timeout of all peers (see
    // PeerTimeout.DependsOnMedian). _medians contains that median for each kind of call.
    private readonly HashSet<TrackedPeer> _limited = [];
    private readonly Dictionary<string, TimeSpan> _medians = new(StringComparer.Ordinal);
    private volatile bool _hasChanged;

    /// <summary>Whether <see cref="Recompute"/> has work to do. Thread-safe.</summary>
    public bool IsDue => _hasChanged || !_withNewSamples.IsEmpty;

    /// <summary>
    /// Starts tracking a peer, or picks up its changed settings and new kinds of call. If its settings have no adaptive
    /// timeout, the peer gets its fixed request timeout.
    /// </summary>
    public void Track(CircuitGate gate)
    {
        LatencyRecorder[] recorders = gate.Latency.Session is { } session
            ? [session, gate.Latency, .. gate.Calls.Kinds.All]
            : [gate.Latency, .. gate.Calls.Kinds.All];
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
        _hasChanged = true;
    }

    /// <summary>
    /// Discards the earlier samples of a peer, because the peer has restarted or has recovered from an outage.
    /// </summary>
    public void BeginIncarnation(PeerId peer)
    {
        foreach (var kind in _peers.GetValueOrDefault(peer, []))
        {
            kind.Recorder.Drain(kind.Timeout); // These samples predate the restart or outage.
            kind.Timeout.BeginIncarnation();
            kind.OnNewSamples();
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
        _hasChanged = false;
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
            recorder.Reader = tracked = new(gate, recorder, new PeerTimeout(policy), _withNewSamples);
        tracked.OnNewSamples(); // Samples may have arrived before tracking began.
        return tracked;
    }

    // A session is compared with the first timeout of each peer: that of its session, or else that of its calls.
    private TimeSpan MedianOf(string kind) => PeerTimeout.MedianOf(kind == LatencyRecorder.SessionKind
        ? _peers.Values.Select(kinds => kinds[0].Timeout)
        : _peers.Values.SelectMany(kinds => kinds).Where(p => p.Recorder.Kind == kind).Select(p => p.Timeout));

    private static int CountRecorders(CircuitGate gate) =>
        gate.Calls.Kinds.All.Length + (gate.Latency.Session is null ? 1 : 2);

    private void Read()
    {
        _read.Clear();
        for (var left = _withNewSamples.Count; left > 0 && _withNewSamples.TryDequeue(out var peer); left--)
        {
            peer.BeginReading();
            if (peer.Recorder.Reader != peer)
                continue; // The peer was removed after this timeout was enqueued.
            if (_peers[peer.Gate.Peer.Id].Length < CountRecorders(peer.Gate))
                Track(peer.Gate); // A new session or kind of call is not tracked yet.
            var (latency, timeout) = (peer.Recorder, peer.Timeout);
            if (latency.Drain(timeout) > 0)
            {
                timeout.Expire(peer.Gate.Now);
                latency.Publish(timeout.Window);
            }
            if (latency.IsChoosing)
                peer.OnNewSamples();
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
        _hasChanged |= peer.Timeout.InForce != before;
    }
}

/// <summary>The adaptive timeout for one kind of call to a peer. Enqueues itself when it has new samples.</summary>
/// <param name="gate">The gate of the peer.</param>
/// <param name="recorder">Records the latencies of this kind of call.</param>
/// <param name="timeout">The adaptive timeout.</param>
/// <param name="withNewSamples">The queue of timeouts with new samples.</param>
internal sealed class TrackedPeer(
    CircuitGate gate, LatencyRecorder recorder, PeerTimeout timeout, ConcurrentQueue<TrackedPeer> withNewSamples)
    : ISampleReader
{
    private int _isQueued;

    /// <summary>The gate of the peer.</summary>
    public CircuitGate Gate => gate;

    /// <summary>The recorder of the latencies from which the timeout is computed.</summary>
    public LatencyRecorder Recorder => recorder;

    /// <summary>The adaptive timeout. Not thread-safe: only <see cref="PeerTimeouts"/> may use it.</summary>
    public PeerTimeout Timeout => timeout;

    /// <inheritdoc/>
    public void OnNewSamples()
    {
        if (Volatile.Read(ref _isQueued) == 0 && Interlocked.Exchange(ref _isQueued, 1) == 0)
            withNewSamples.Enqueue(this);
    }

    /// <summary>
    /// Lets the next sample enqueue this timeout again. Only <see cref="PeerTimeouts"/> may call this method.
    /// </summary>
    public void BeginReading() => Interlocked.Exchange(ref _isQueued, 0);
}
