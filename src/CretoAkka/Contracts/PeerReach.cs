namespace CretoAkka.Quorums;

/// <summary>
/// Whether this node can reach a peer. Health checks, metrics, the dashboard and operator commands all use this
/// classification.
/// </summary>
public enum PeerReach
{
    /// <summary>
    /// The circuit is closed, and the peer has answered. A peer without a session counts as reached while its circuit
    /// is closed, because nothing acknowledges its messages.
    /// </summary>
    Reached,

    /// <summary>
    /// The circuit is closed, but the peer has not answered since it was added. In a mode that opens no circuit, this
    /// also applies once <c>failure-threshold</c> markers or pings in a row have timed out.
    /// </summary>
    NotHeard,

    /// <summary>The circuit would be open if the isolation budget allowed it.</summary>
    Suspected,

    /// <summary>The circuit is open or half-open.</summary>
    CutOff,
}
