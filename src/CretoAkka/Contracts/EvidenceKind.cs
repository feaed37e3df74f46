namespace CretoAkka.Quorums;

/// <summary>The kinds of proven faults of a peer. See <see cref="PeerCircuits.ReportEvidence"/>.</summary>
public enum EvidenceKind
{
    /// <summary>
    /// The peer signed two different messages for the same position in the protocol, such as one view and sequence
    /// number.
    /// </summary>
    Equivocation = 0,

    /// <summary>The peer sent an invalid signature over an authenticated session.</summary>
    BadSignature,

    /// <summary>The peer broke the session protocol over an authenticated session.</summary>
    SessionViolation,
}
