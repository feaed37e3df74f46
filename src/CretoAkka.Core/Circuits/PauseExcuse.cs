namespace CretoAkka.Core.Circuits;

/// <summary>
/// Decides whether a pause of this process excuses a peer's missing answers. It does, unless an earlier pause did so
/// and the peer has not answered since. Any thread may report an answer, but only one may report pauses.
/// </summary>
/// <remarks>
/// Threads that wait for a hung peer can starve the thread pool, which looks like a series of pauses. If each of them
/// excused that peer, its circuit would never open.
/// </remarks>
internal sealed class PauseExcuse
{
    private volatile bool _isSpent;
    private TimeSpan _excusedAt;

    public void OnAnswer()
    {
        if (_isSpent) // If every call wrote the flag, the threads would contend for its cache line.
            _isSpent = false;
    }

    /// <summary>Returns whether a pause excuses the peer. Ask only if the peer owes an answer.</summary>
    /// <param name="pauseEnd">When the pause ended. All work that ran during one pause shares one excuse.</param>
    public bool TryExcuse(TimeSpan pauseEnd)
    {
        if (!_isSpent)
            (_isSpent, _excusedAt) = (true, pauseEnd);
        return _excusedAt == pauseEnd;
    }
}
