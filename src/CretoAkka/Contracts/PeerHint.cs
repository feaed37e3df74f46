namespace CretoAkka.Peers;

/// <summary>
/// A hint from outside the circuit about whether a peer is reachable. A hint may be wrong, so it never counts as a
/// success or failure. It only makes the circuit check the peer earlier. Pass it to <see cref="PeerCircuits.Hint"/>.
/// </summary>
public enum PeerHint
{
    /// <summary>The peer may be reachable again: for example, a connection was opened.</summary>
    MayBeBack,

    /// <summary>The peer may be gone: for example, its connection was closed.</summary>
    MayBeGone,
}
