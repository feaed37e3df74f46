using CretoAkka.Core.Circuits;

namespace CretoAkka.Core.Links.Outbound;

/// <summary>Gives all parts of an outbound link access to the peer's circuit and to the link's settings.</summary>
internal abstract class LinkCircuit(LinkPolicy policy)
{
    public LinkPolicy Policy { get; set; } = policy;

    /// <summary>The circuit state that was last passed to the link. It may lag behind the circuit.</summary>
    public CircuitState State { get; set; } = CircuitState.Closed;

    public bool IsClosed => State == CircuitState.Closed;

    /// <summary>
    /// Whether <see cref="State"/> still matches the circuit. The link sends nothing while the two differ.
    /// </summary>
    public bool IsCurrent => Circuit.State == State;

    /// <summary>Whether this node is stopping, so that no message may wait for the peer's target.</summary>
    public bool IsStopping { get; set; }

    /// <summary>Whether the peer is a client, which may come and go without a penalty.</summary>
    public bool IsClient { get; set; }

    /// <summary>Whether frames travel through another member, so that a loss may not be the peer's fault.</summary>
    public bool IsDetoured { get; set; }

    /// <summary>
    /// Whether the circuit has opened again although the peer answers pings, because a confirmation is missing. The
    /// target may just have failed on its last message, and needs another one to show that it works. So one message
    /// that would wait or be refused may leave as a probe, which clears this flag.
    /// </summary>
    public bool NeedsProbeMessage { get => field && Mode == CircuitMode.Automatic; set; }

    /// <summary>
    /// Whether the peer has acknowledged a message while it served a penalty, since the circuit last opened.
    /// </summary>
    public bool ReceivesDuringPenalty { get; set; }

    /// <summary>
    /// Whether only the window and the drain rate limit the messages of all classes, although the circuit is not
    /// closed. That is so if the session works.
    /// </summary>
    /// <remarks>
    /// Only calls close a circuit that calls have opened. Such a call may be an Ask, and behind a backlog each probe
    /// would fail too. So would the work whose timeouts the application reports. And a peer whose session had failed
    /// may be needed for the quorum long before its penalty for flapping is over. Without a penalty the circuit closes
    /// within a few round trips, and on a thin link a backlog would only make its probes fail.
    /// </remarks>
    public bool SendsFreely => Circuit.IsKeptOpenByApplication
        || (ReceivesDuringPenalty && !IsClosed && !Policy.HoldsWhileOpen
            && Circuit is { Mode: CircuitMode.Automatic, OpenedBy: OutcomeSource.Session });

    /// <summary>Whether the application's messages wait. Pings and empty markers still leave.</summary>
    public bool HoldsMessages => Policy.HoldsWhileOpen && State == CircuitState.Open && !SendsFreely;

    public CircuitMode Mode => Circuit.Mode;

    /// <summary>How long the peer may take to answer.</summary>
    public TimeSpan Timeout => Timeouts.ForMarker;

    public SessionTimeout Timeouts => field ??= new(this);

    public TargetPace Target => field ??= new(this);

    public RecentSilence Silence => field ??= new(this);

    /// <summary>How long the circuit stays open after its first trip.</summary>
    public abstract TimeSpan OpenTimeout { get; }

    public TimeSpan MarkerInterval => Policy.Session.MarkerInterval(Timeout);

    public abstract Circuit Circuit { get; }

    /// <summary>The timeout from the peer's latencies, before <see cref="Timeouts"/> corrects it.</summary>
    public abstract TimeSpan AdaptiveTimeout { get; }

    public void ForgetHistory()
    {
        Timeouts.Clear();
        Silence.Clear();
        Target.Clear();
    }
}

/// <summary>
/// Extends <see cref="LinkCircuit"/> with the gate, for the parts of the link that get permits and report outcomes.
/// </summary>
internal sealed class LinkCircuit<TPermit>(ILinkGate<TPermit> gate, LinkPolicy policy) : LinkCircuit(policy)
{
    public ILinkGate<TPermit> Gate => gate;

    public override TimeSpan OpenTimeout => gate.OpenTimeout;

    public override Circuit Circuit => gate.Circuit;

    public override TimeSpan AdaptiveTimeout => gate.Timeout;
}
