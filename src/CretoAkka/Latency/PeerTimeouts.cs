using System.Collections.Concurrent;
using CretoAkka.Core.Latency;
using CretoAkka.Gates;

namespace CretoAkka.Latency;

/// <summary>
/// The adaptive timeouts of all peers. <see cref="Recompute"/> reads the latencies that the gates have recorded, and
/// puts each peer's timeout in force. Not thread-safe, except <see cref="IsDue"/>.
/// </summary>
/// <remarks>Peers without new samples cost nothing, because most peers are idle most of the time.</remarks>
internal sealed class PeerTimeouts
{
    private readonly Dictionary<PeerId, TrackedPeer> _peers = [];
    private readonly ConcurrentQueue<TrackedPeer> _news = [];
    private readonly List<TrackedPeer> _read = [];

    // The peers whose timeout depends on those of the others.
    private readonly HashSet<TrackedPeer> _limited = [];
    private volatile bool _moved;

    /// <summary>Whether <see cref="Recompute"/> would do anything. Any thread may ask.</summary>
    public bool IsDue => _moved || !_news.IsEmpty;

    /// <summary>Adds a peer. A peer whose settings have no adaptive timeout keeps its request timeout.</summary>
    public void Add(CircuitGate gate)
    {
        if (gate.Peer.Settings.AdaptiveTimeout is not { } policy)
            return;
        var peer = new TrackedPeer(gate, new PeerTimeout(policy), _news);
        gate.Latency.Reader = _peers[gate.Peer.Id] = peer;
        peer.HasNews(); // Samples may have come before.
    }

    /// <summary>Applies the changed settings of a peer.</summary>
    public void Update(CircuitGate gate)
    {
        if (gate.Peer.Settings.AdaptiveTimeout is not { } policy)
        {
            Remove(gate.Peer.Id);
            gate.Latency.Forget();
            gate.Latency.Timeout = gate.Peer.Settings.RequestTimeout;
        }
        else if (_peers.TryGetValue(gate.Peer.Id, out var peer))
        {
            peer.Timeout.Follow(policy);
            peer.HasNews();
        }
        else
            Add(gate);
        _moved = true;
    }

    /// <summary>Removes a peer.</summary>
    public void Remove(PeerId peer)
    {
        if (!_peers.Remove(peer, out var removed))
            return;
        removed.Gate.Latency.Reader = null;
        _limited.Remove(removed);
        _moved = true;
    }

    /// <summary>
    /// A new process runs at the peer's address, or the peer has recovered from an outage: older samples no longer
    /// count.
    /// </summary>
    public void BeginIncarnation(PeerId peer)
    {
        if (!_peers.TryGetValue(peer, out var tracked))
            return;
        tracked.Gate.Latency.Drain(tracked.Timeout); // These samples belong to the time before.
        tracked.Timeout.BeginIncarnation();
        tracked.HasNews();
    }

    /// <summary>Puts in force what the latencies recorded so far ask for.</summary>
    public void Recompute()
    {
        if (!IsDue)
            return;
        Read();
        // One new sample may change the median, and with it every timeout that it limits. So does a timeout that has
        // moved.
        var median = _limited.Count > 0 ? PeerTimeout.MedianOf(_peers.Values.Select(p => p.Timeout)) : TimeSpan.Zero;
        _moved = false;
        foreach (var peer in _read)
            Apply(peer, median);
        foreach (var peer in _limited)
            Apply(peer, median);
    }

    private void Read()
    {
        _read.Clear();
        for (var left = _news.Count; left > 0 && _news.TryDequeue(out var peer); left--)
        {
            peer.BeginReading();
            if (_peers.GetValueOrDefault(peer.Gate.Peer.Id) != peer)
                continue; // It was removed.
            var (latency, timeout) = (peer.Gate.Latency, peer.Timeout);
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

    private void Apply(TrackedPeer peer, TimeSpan median)
    {
        var before = peer.Timeout.InForce;
        peer.Gate.Latency.Timeout = peer.Timeout.Recompute(median);
        _moved |= peer.Timeout.InForce != before;
    }
}

/// <summary>A peer with an adaptive timeout. It enters a queue when it has something to read.</summary>
/// <param name="gate">The gate of the peer.</param>
/// <param name="timeout">Its timeout.</param>
/// <param name="news">The queue.</param>
internal sealed class TrackedPeer(CircuitGate gate, PeerTimeout timeout, ConcurrentQueue<TrackedPeer> news)
    : ISampleReader
{
    private int _isQueued;

    /// <summary>The gate of the peer.</summary>
    public CircuitGate Gate => gate;

    /// <summary>Its timeout. Only for the one reader.</summary>
    public PeerTimeout Timeout => timeout;

    /// <inheritdoc/>
    public void HasNews()
    {
        if (Volatile.Read(ref _isQueued) == 0 && Interlocked.Exchange(ref _isQueued, 1) == 0)
            news.Enqueue(this);
    }

    /// <summary>What comes from now on is news again. Only for the one reader.</summary>
    public void BeginReading() => Interlocked.Exchange(ref _isQueued, 0);
}
