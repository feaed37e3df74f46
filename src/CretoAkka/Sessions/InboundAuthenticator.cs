using Akka.Actor;
using CretoAkka.Authentication;
using CretoAkka.Gates;
using CretoAkka.Metrics;
using CretoAkka.Wire;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Sessions;

/// <summary>
/// Checks that the peer wrote the messages of an <see cref="InboundSession"/>, and counts and reports those that fail.
/// The keys are in the <see cref="InboundHandshake"/>. Use it only under the lock of the <see cref="InboundState"/>.
/// </summary>
internal sealed class InboundAuthenticator(CircuitGate gate, NodeContext node, InboundState state, AnomalyLog anomalies)
{
    // Each denial costs a signature, and anybody can cause one, so denials are rate-limited.
    private static readonly TimeSpan MinDenialInterval = TimeSpan.FromMilliseconds(250);

    private TimeSpan _nextDenial;

    // The session of the last verified frame, its highest marker, and whether the peer was charged for it.
    private ulong? _session;
    private long _highestMarker;
    private bool _isCharged;

    private InboundHandshake Handshake => state.Handshake!;

    /// <summary>Returns the answer to a signed hello; null if the hello is dropped.</summary>
    public Welcome? Answer(Hello hello)
    {
        var welcome = Handshake.Answer(hello);
        if (welcome is null)
            Drop(AuthenticationFailure.Forged);
        return welcome;
    }

    /// <summary>Returns whether the MAC of a frame is valid. A frame of an unknown session gets a denial.</summary>
    public bool Verify(AuthenticatedFrame frame, IActorRef sender, TimeSpan now)
    {
        if (!Handshake.Knows(frame.Nonce))
            Deny(frame.Nonce, sender, now);
        else if (Handshake.HasValidMac(frame))
            return true;
        else
            Drop(AuthenticationFailure.Forged);
        return false;
    }

    /// <summary>Returns whether the previous verified frame belonged to this session.</summary>
    public bool IsCurrent(ulong nonce) => _session == nonce;

    /// <summary>Records the first verified frame of a session.</summary>
    public void BeginSession(ulong nonce) => (_session, _highestMarker, _isCharged) = (nonce, 0, false);

    /// <summary>Records the marker of a frame. Returns whether it is the highest so far, and so no replay.</summary>
    public bool TryAdvanceMarker(long marker)
    {
        if (marker <= _highestMarker)
            return false;
        _highestMarker = marker;
        return true;
    }

    /// <summary>Reads a verified frame; null if it is invalid, which is evidence against the peer.</summary>
    public Frame? Read(AuthenticatedFrame verified)
    {
        if (Mac.Frame(verified) is { } frame && frame.To == node.Incarnation)
            return frame;
        anomalies.Increment(SessionAnomaly.Contradiction);
        if (!_isCharged)
        {
            _isCharged = true;
            node.Authentication.Charge(
                gate.Peer.Id, "It signed a frame that is invalid, or that belongs to another process.");
        }
        return null;
    }

    /// <summary>Verifies and reads a report; null if that fails. A late report is no fault of the peer.</summary>
    public MemberReports.Reported? Read(AuthenticatedPrimaryReport message)
    {
        if (Handshake.Open(message) is { } report)
            return new(gate.Peer.Id, report.Primary, report.View, report.IsWithdrawn, report.Failing);
        anomalies.Increment(SessionAnomaly.WrongNonce);
        return null;
    }

    /// <summary>Counts and reports a message that failed authentication.</summary>
    public void Drop(AuthenticationFailure failure)
    {
        anomalies.Increment(SessionAnomaly.Unauthenticated);
        node.Authentication.Drop(gate.Peer.Id, failure);
    }

    private void Deny(ulong nonce, IActorRef sender, TimeSpan now)
    {
        anomalies.Increment(SessionAnomaly.WrongNonce);
        if (now < _nextDenial || state.IsPast(nonce))
            return;
        _nextDenial = now + MinDenialInterval;
        sender.Tell(Handshake.Deny(nonce), gate.Peer.Actor);
    }
}
