using Akka.Actor;
using CretoAkka.Authentication;
using CretoAkka.Core.Sessions;
using CretoAkka.Metrics;
using CretoAkka.Peers;
using CretoAkka.Wire;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Sessions.Inbound;

/// <summary>
/// Verifies that the messages of an <see cref="InboundSession"/> come from the peer, and counts and reports the
/// messages that fail verification. Use this class only under the lock of the <see cref="PeerSessions"/>.
/// </summary>
internal sealed class InboundAuthenticator(
    Peer peer, NodeContext node, PeerSessions sessions, AnomalyCounts anomalies)
{
    // A denial is the signed UnknownSession answer. Signing is expensive, and anybody can trigger a denial by sending a
    // frame, so denials are rate-limited.
    private static readonly TimeSpan MinDenialInterval = TimeSpan.FromMilliseconds(250);

    // A copy of a frame may arrive before the original, but not by this long.
    private static readonly TimeSpan MaxLeadOfCopy = TimeSpan.FromSeconds(3);

    private TimeSpan _nextDenial;

    // A hello that is not the newest of its session may be a replay, and must not make this node skip a new one.
    private SigningPace _newHellos;
    private SigningPace _otherHellos;

    // The session of the last verified frame, and whether an invalid frame of that session has already been reported as
    // evidence against the peer.
    private ulong? _session;
    private bool _isCharged;

    // The highest marker at two earlier times, at least MaxLeadOfCopy apart, and the later of those times.
    private (long Older, long Newer, TimeSpan At) _pastMarkers;

    private InboundHandshake Handshake => sessions.Handshake!;

    /// <summary>Returns the answer to a signed hello, or null if the hello is skipped or fails verification.</summary>
    public Welcome? Answer(Hello hello)
    {
        var began = node.Clock.Now;
        var isNew = hello.Ping > (sessions.Find(hello.Nonce)?.Proof?.HighestPing ?? 0);
        ref var signing = ref isNew ? ref _newHellos : ref _otherHellos;
        if (signing.Skips(hello.Nonce, began))
            return null;
        var welcome = Handshake.Answer(hello);
        if (welcome is null)
            Drop(AuthenticationFailure.Forged);
        else
            signing.OnSigned(hello.Nonce, began, node.Clock.Now);
        return welcome;
    }

    /// <summary>
    /// Returns whether the MAC of a frame is valid, and its session is now the active one. If the session is unknown,
    /// the sender gets a rate-limited <see cref="UnknownSession"/> answer.
    /// </summary>
    public bool Verify(AuthenticatedFrame frame, IActorRef sender, TimeSpan now)
    {
        if (sessions.Find(frame.Nonce) is not { } session)
            Deny(frame.Nonce, sender, now);
        else if (!session.Proof!.IsRevoked && Mac.Verify(session.Proof.Keys.Frames, frame.Bytes))
        {
            if (session.State == SessionState.Proposed)
                Handshake.Complete(session);
            return session.State == SessionState.Active || TryResume(session, frame);
        }
        else if (session.State == SessionState.Proposed)
        {
            // A sender that has not noticed a restart pings under the nonce of its old session, which proposes that
            // nonce with new keys. Its frames still have the old keys until it gets the answer.
            anomalies.Increment(SessionAnomaly.WrongNonce);
        }
        else
            Drop(AuthenticationFailure.Forged);
        return false;
    }

    /// <summary>Returns whether the previous verified frame belonged to the session with this nonce.</summary>
    public bool IsCurrent(ulong nonce) => _session == nonce;

    /// <summary>Records the first verified frame of a session.</summary>
    public void BeginSession(ulong nonce) => (_session, _isCharged, _pastMarkers) = (nonce, false, default);

    /// <summary>
    /// Records the marker of a frame. Returns true if the marker is the highest so far, which proves that the frame is
    /// not a replay.
    /// </summary>
    public bool TryAdvanceMarker(long marker, TimeSpan now)
    {
        var session = sessions.Active!;
        if (now - _pastMarkers.At >= MaxLeadOfCopy)
            _pastMarkers = (_pastMarkers.Newer, session.HighestMarker, now);
        if (marker <= session.HighestMarker)
            return false;
        session.HighestMarker = marker;
        return true;
    }

    /// <summary>Returns whether a marker was passed so long ago that its frame can only be a replay.</summary>
    public bool IsOutdated(long marker) => marker < _pastMarkers.Older;

    /// <summary>
    /// Deserializes a frame whose MAC is valid. Returns null if the frame is malformed or addressed to another process.
    /// Such an invalid frame is reported as evidence against the peer, because the MAC proves that the peer wrote it.
    /// </summary>
    public Frame? Read(AuthenticatedFrame verified)
    {
        if (Mac.Frame(verified) is { } frame && frame.To == node.Incarnation)
            return frame;
        anomalies.Increment(SessionAnomaly.Contradiction);
        if (!_isCharged)
        {
            _isCharged = true;
            node.Authentication.RecordEvidence(
                peer.Id, "It signed a frame that is invalid, or that belongs to another process.");
        }
        return null;
    }

    /// <summary>
    /// Verifies and deserializes the peer's report about failing members. Returns null if the report is invalid or
    /// outdated. That is not evidence against the peer, because an honest report can be delayed by the network.
    /// </summary>
    public MemberReports.Reported? Read(AuthenticatedPrimaryReport message)
    {
        if (Handshake.Open(message) is { } report)
            return new(peer.Id, report.Primary, report.View, report.IsWithdrawn, report.Failing);
        anomalies.Increment(SessionAnomaly.WrongNonce);
        return null;
    }

    /// <summary>Counts and reports a message that failed authentication.</summary>
    public void Drop(AuthenticationFailure failure)
    {
        anomalies.Increment(SessionAnomaly.Unauthenticated);
        node.Authentication.Drop(peer.Id, failure);
    }

    private void Deny(ulong nonce, IActorRef sender, TimeSpan now)
    {
        anomalies.Increment(SessionAnomaly.WrongNonce);
        if (now < _nextDenial)
            return;
        _nextDenial = now + MinDenialInterval;
        sender.Tell(Handshake.Deny(nonce), peer.Actor);
    }

    // Only a frame with something new resumes a displaced session. Otherwise replays would disturb the active one.
    private bool TryResume(SessionRecord session, AuthenticatedFrame verified)
    {
        if (session.Link is not { } link || Mac.Frame(verified) is not { } frame
            || (frame.Marker <= session.HighestMarker && !link.Awaits(frame.Content)))
        {
            anomalies.Increment(SessionAnomaly.WrongNonce);
            return false;
        }
        sessions.Activate(session);
        return true;
    }
}
