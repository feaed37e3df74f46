using CretoAkka.Calls;
using CretoAkka.Core;
using CretoAkka.Core.Circuits;
using CretoAkka.Gates;
using CretoAkka.Wire;

namespace CretoAkka.Sessions;

/// <summary>
/// Opens a session's circuit when its connection has ended, and asks a silent connection to close. Used by the actor of
/// the peer's circuit only.
/// </summary>
internal sealed class ConnectionWatch(CircuitGate gate, IPeerTransport transport)
{
    // Another connection may take the place of one that has ended.
    private static readonly TimeSpan ReplacementTime = TimeSpan.FromMilliseconds(100);

    // The same as the pause of Akka.Remote's transport failure detector in reference.conf.
    private static readonly TimeSpan MaxSilence = TimeSpan.FromSeconds(15);

    // Null for Akka.Remote, which replaces its silent connections itself.
    private readonly ConnectionTransport? _own = transport as ConnectionTransport;
    private bool _wasUp = true;
    private TimeSpan? _lostAt;
    private TimeSpan _activeAt = gate.Now;

    public TimeSpan? NextDue => Times.Earliest(_lostAt + ReplacementTime, SilentAt);

    // Silence counts only while this node waits for an answer.
    private TimeSpan? SilentAt => _own is { IsUp: true } && gate.Peer.Liveness.SilentSince is { } asked
        ? Times.Max(asked, _activeAt) + MaxSilence
        : null;

    public void OnEnded(TimeSpan now) => _lostAt ??= now;

    public void OnConnected(TimeSpan now) => (_lostAt, _activeAt, _wasUp) = (null, now, true);

    public void OnReceived(TimeSpan now) => _activeAt = now;

    /// <summary>Acts on what is due.</summary>
    /// <param name="isEstablished">Whether the peer has answered. One that has not may still be starting.</param>
    /// <param name="now">The current time.</param>
    public void Advance(bool isEstablished, TimeSpan now)
    {
        if (_wasUp && !transport.IsUp)
            OnEnded(now);
        _wasUp = transport.IsUp;
        if (_lostAt + ReplacementTime <= now)
        {
            _lostAt = null;
            if (isEstablished && gate.Circuit.AdmitsFreely && gate.TryAdmitProbe(now, TimeSpan.Zero, out var permit))
                gate.CompleteProbe(permit, Outcome.Failure, FailureCause.Disconnected);
        }
        if (SilentAt <= now)
        {
            _activeAt = now;
            _own!.RequestClose();
        }
    }
}
