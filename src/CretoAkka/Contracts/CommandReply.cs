namespace CretoAkka;

/// <summary>The result of an operator command, such as <see cref="PeerCircuits.ForceOpen"/>.</summary>
public enum CommandReply
{
    /// <summary>The command was applied.</summary>
    Done = 0,

    /// <summary>
    /// Refused: the peer is quarantined. Only <see cref="PeerCircuits.ReleaseQuarantine"/> ends a quarantine.
    /// </summary>
    Quarantined,

    /// <summary>
    /// Refused: too few members would be left for a quorum, or the protocol tolerates no more isolated peers.
    /// </summary>
    BudgetSpent,
}
