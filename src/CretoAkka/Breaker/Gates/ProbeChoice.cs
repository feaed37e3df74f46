using CretoAkka.Core.Circuits;

namespace CretoAkka.Gates;

/// <summary>Chooses what probes a peer whose circuit is not closed.</summary>
/// <remarks>
/// Each of the <see cref="ProbeKinds"/> names the class that times it and carries it out. Pings and health checks also
/// run while the circuit is closed, so they need no order from here. Calls and messages probe only as chosen here.
/// </remarks>
internal static class ProbeChoice
{
    /// <summary>Returns the probes that a peer relies on now.</summary>
    public static ProbeKinds For(Peer peer, Circuit circuit) => For(
        peer.TakesMessages, peer.HasSession, peer.HealthCheck is { IsWorking: true }, circuit.OpenedBy);

    /// <summary>Prefers a probe that costs the application nothing, and risks its calls and messages last.</summary>
    public static ProbeKinds For(bool takesMessages, bool hasSession, bool hasWorkingCheck, OutcomeSource? openedBy)
    {
        var noticesReturn = (takesMessages, hasSession, hasWorkingCheck) switch
        {
            (true, true, _) => ProbeKinds.Ping,
            (_, _, true) => ProbeKinds.HealthCheck,
            (true, _, _) => ProbeKinds.Call | ProbeKinds.Message,
            _ => ProbeKinds.Call,
        };
        // A peer may answer pings and checks while its calls fail, so only calls close what calls have opened.
        return openedBy == OutcomeSource.Calls
            ? noticesReturn | ProbeKinds.Call | ProbeKinds.MessageOfCall
            : noticesReturn;
    }
}

/// <summary>The ways to find out whether a peer works again.</summary>
[Flags]
internal enum ProbeKinds
{
    None = 0,

    /// <summary>A ping of the session, or a frame that needs an acknowledgement. See <c>OutboundLink</c>.</summary>
    Ping = 1,

    /// <summary>The application's health check. See <c>HealthCheckActor</c>.</summary>
    HealthCheck = 2,

    /// <summary>One of the application's calls. See <see cref="RecoveryRules"/>.</summary>
    Call = 4,

    /// <summary>A message that another peer could have answered. See <c>SubstitutableProbe</c>.</summary>
    Message = 8,

    /// <summary>Such a message, if a probing call waits for its answer. See <c>CircuitActor.MustProbe</c>.</summary>
    MessageOfCall = 16,
}
