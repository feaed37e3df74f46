using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Peers;

/// <summary>The ways in which a name is used, and so becomes a peer without being added.</summary>
internal enum PeerUse
{
    /// <summary>A call, a query or an operator's command. The application has chosen the name.</summary>
    Call,

    /// <summary>A handle, through which the application may call the peer, or report on it.</summary>
    Handle,

    /// <summary>A reported outcome, evidence, or a reference. The name may come from a lying peer.</summary>
    Report,

    /// <summary>A message to the peer. Like a report, but the name of this node adds no peer.</summary>
    Send,

    /// <summary>A message from the peer.</summary>
    Inbound,
}

internal static class PeerUses
{
    /// <summary>How a command uses its peer. The method of the same name uses it in the same way.</summary>
    public static PeerUse Use(this ICommand command) => command switch
    {
        Send or Relay => PeerUse.Send,
        ForceOpen or ForceClose or Reset or ReleaseQuarantine => PeerUse.Call,
        _ => PeerUse.Report,
    };
}
