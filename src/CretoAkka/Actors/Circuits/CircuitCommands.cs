using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Gates;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Circuits;

/// <summary>Executes the commands that need only a circuit's gate: reports, operator commands and queries.</summary>
internal static class CircuitCommands
{
    /// <summary>Returns whether a command is a read-only query.</summary>
    public static bool IsQuery(ICommand command) => command is GetStats or GetState or GetTimeout or GetLatencyStats;

    /// <summary>Returns the reply to a read-only query.</summary>
    public static IReply Answer(ICommand query, CircuitGate gate) => query switch
    {
        GetState when gate.Stats() is var stats => new Position(gate.Peer.Id, stats.State, stats.Mode),
        GetLatencyStats => new Latencies(gate.Peer.Id, gate.Timeouts.Stats),
        GetTimeout => new TimeoutInForce(gate.Peer.Id, gate.Timeouts.Stats.Timeout),
        _ => new Statistics(gate.Peer.Id, gate.Stats()),
    };

    /// <summary>Executes a command, and returns the reply.</summary>
    public static IReply Execute(ICommand command, CircuitGate gate) => command switch
    {
        RecordSuccess m => new OutcomeTaken(m.Peer, gate.Outcomes.ReportSuccess(m.Latency)),
        RecordFailure m => new OutcomeTaken(m.Peer, gate.Outcomes.ReportFailure(gate.Now - m.Age, m.Cause)),
        RecordLatency m => Sample(m, gate),
        ForceOpen m => new CommandTaken(m.Peer, gate.ForceOpen(m.Duration, m.Override).ToCommandReply()),
        ForceClose m => new CommandTaken(m.Peer, gate.Apply(CircuitInput.ForceClose(m.Duration)).ToCommandReply()),
        Reset m => new CommandTaken(m.Peer, gate.Reset().ToCommandReply()),
        ReleaseQuarantine m => new CommandTaken(m.Peer, gate.ReleaseQuarantine().ToCommandReply()),
        _ => Answer(command, gate),
    };

    /// <summary>Converts the result of an operator command from the core's type to the public type.</summary>
    public static CommandReply ToCommandReply(this CircuitReply reply) => reply switch
    {
        CircuitReply.Refused => CommandReply.Quarantined,
        CircuitReply.Declined => CommandReply.BudgetSpent,
        _ => CommandReply.Done,
    };

    private static OutcomeTaken Sample(RecordLatency measured, CircuitGate gate)
    {
        gate.Latency.Report(gate.Peer, measured.Latency, gate.Now);
        return new(measured.Peer, CompletionReply.Recorded);
    }
}
