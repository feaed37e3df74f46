using Akka.Actor;
using CretoAkka.Calls;
using CretoAkka.Core;
using CretoAkka.Core.Circuits;
using CretoAkka.Gates;
using CretoAkka.Sessions.Detours;
using CretoAkka.Transports;
using CretoAkka.Wire;

namespace CretoAkka.Sessions.Outbound;

/// <summary>
/// Reports a failure to the circuit when the peer's connection has ended, and asks the application to close a
/// connection on which the peer no longer answers. Used only by the actor of the peer's circuit.
/// </summary>
/// <param name="gate">The gate of the peer's circuit.</param>
/// <param name="transport">The direct transport to the peer.</param>
/// <param name="paths">Finds a detour when the connection ends. Null if detours are off.</param>
internal sealed class ConnectionWatch(CircuitGate gate, IPeerTransport transport, SessionPaths? paths)
{
    // How long to wait for a replacement connection before a lost connection counts as a failure.
    private static readonly TimeSpan ReplacementTime = TimeSpan.FromMilliseconds(100);

    // Equal to the acknowledgement-timeout that reference.conf sets for the socket transport.
    private static readonly TimeSpan MaxSilence = TimeSpan.FromSeconds(15);

    // The same object as transport if the application provides the connections, otherwise null. Only such connections
    // are checked for silence, because Akka.Remote replaces its silent connections itself.
    private readonly ConnectionTransport? _own = transport as ConnectionTransport;
    private bool _wasUp = true;
    private TimeSpan? _lostAt;
    private TimeSpan _activeAt = gate.Now;

    public TimeSpan? NextDue => Times.Earliest(_lostAt + ReplacementTime, SilentAt);

    /// <summary>Whether the last connection has ended, or the last attempt has failed, and nothing came since.</summary>
    public bool IsDown { get; private set; }

    // Silence counts only while this node waits for an answer. During a detour, it pings the connection all the time.
    private TimeSpan? SilentAt => _own is { IsUp: true }
        && (paths is { IsDetoured: true } ? _activeAt : gate.Peer.Liveness.SilentSince) is { } asked
            ? Times.Max(asked, _activeAt) + MaxSilence
            : null;

    public void OnEnded(TimeSpan now)
    {
        _lostAt ??= now;
        IsDown = true;
        paths?.OnConnectionEnded(now);
    }

    public void OnConnected(TimeSpan now) => (_lostAt, _activeAt, _wasUp, IsDown) = (null, now, true, false);

    /// <summary>Records a message. One that came through a carrier or on another peer's frame does not count.</summary>
    public void OnReceived(IActorRef sender, TimeSpan now)
    {
        IsDown = false;
        if (_own?.LeadsTo(sender) == true)
            _activeAt = now;
    }

    /// <summary>
    /// Reports a lost connection, or asks to close a silent connection, once the deadline for that has passed.
    /// </summary>
    /// <param name="isEstablished">
    /// Whether the peer has accepted the session. Until then, a lost connection does not count as a failure, because
    /// the peer may still be starting.
    /// </param>
    /// <param name="now">The current time.</param>
    public void Advance(bool isEstablished, TimeSpan now)
    {
        if (_wasUp && !transport.IsUp)
            OnEnded(now);
        _wasUp = transport.IsUp;
        if (_lostAt + ReplacementTime <= now)
        {
            _lostAt = null;
            if (isEstablished && paths is not { HasDetour: true } && gate.Circuit.AdmitsFreely
                && gate.TryAdmitProbe(now, TimeSpan.Zero, out var permit))
                gate.Outcomes.CompleteProbe(permit, Outcome.Failure, FailureCause.Disconnected);
        }
        if (SilentAt <= now)
        {
            _activeAt = now;
            _own!.RequestClose();
        }
    }
}
