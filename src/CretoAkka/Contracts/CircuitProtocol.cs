using Akka.Actor;
using CretoAkka.Calls;
using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Quorums;
using CretoAkka.Latency;
using CretoAkka.Payloads;

namespace CretoAkka.Circuits;

/// <summary>
/// The messages of a circuit's actor: commands that it handles, replies that it sends, and events that it publishes on
/// the event stream. All are immutable.
/// </summary>
/// <remarks>
/// Send commands to <see cref="PeerCircuits.Supervisor"/>, which forwards them, or to the actor of the circuit
/// (<c>PeerCircuits.GetActor</c>). Commands and events are local to this node. Sessions never carry them, and
/// with <c>akka.remote.untrusted-mode = on</c> Akka rejects them if another node sends them.
/// </remarks>
public static class CircuitProtocol
{
    /// <summary>A command to a circuit.</summary>
    public interface ICommand : IPossiblyHarmful, INoSerializationVerificationNeeded
    {
        /// <summary>The peer whose circuit handles the command.</summary>
        PeerId Peer { get; }
    }

    /// <summary>A reply from a circuit to the sender of a command.</summary>
    public interface IReply : INoSerializationVerificationNeeded;

    /// <summary>An event about a circuit. It is published after the change that it describes.</summary>
    public interface IEvent : IPossiblyHarmful, INoSerializationVerificationNeeded
    {
        /// <summary>The peer whose circuit the event is about.</summary>
        PeerId Peer { get; }
    }

    /// <summary>
    /// Reports that the peer succeeded, like <see cref="PeerCircuits.RecordSuccess(PeerId, TimeSpan)"/>. The reply is
    /// <see cref="OutcomeTaken"/>.
    /// </summary>
    /// <param name="Peer">The peer that succeeded.</param>
    /// <param name="Latency">How long the work took, at least zero. Null if it was not measured.</param>
    /// <exception cref="ArgumentOutOfRangeException">The latency is less than zero.</exception>
    public sealed record RecordSuccess(PeerId Peer, TimeSpan? Latency = null) : ICommand
    {
        /// <summary>How long the work took, at least zero. Null if it was not measured.</summary>
        public TimeSpan? Latency { get; init => field = NotNegative(value); } = NotNegative(Latency);
    }

    /// <summary>
    /// Reports that the peer failed, like <see cref="PeerCircuits.RecordFailure"/>. The reply is
    /// <see cref="OutcomeTaken"/>.
    /// </summary>
    /// <param name="Peer">The peer that failed.</param>
    /// <param name="Age">How long ago the failed work began. Null means just now.</param>
    /// <param name="Cause">The kind of failure.</param>
    public sealed record RecordFailure(
        PeerId Peer, TimeSpan? Age = null, FailureCause Cause = FailureCause.Reported) : ICommand;

    /// <summary>
    /// Opens the circuit and keeps it open, like <see cref="PeerCircuits.ForceOpen"/>. The reply is
    /// <see cref="CommandTaken"/>.
    /// </summary>
    /// <param name="Peer">The peer to isolate.</param>
    /// <param name="Duration">
    /// How long the circuit stays open. Must be longer than zero. Null means until <see cref="Reset"/>.
    /// </param>
    /// <param name="Override">
    /// Whether to open the circuit even if the protocol tolerates no more isolated peers.
    /// </param>
    /// <exception cref="ArgumentOutOfRangeException">The duration is not longer than zero.</exception>
    public sealed record ForceOpen(PeerId Peer, TimeSpan? Duration = null, bool Override = false) : ICommand
    {
        /// <summary>
        /// How long the circuit stays open. Must be longer than zero. Null means until <see cref="Reset"/>.
        /// </summary>
        public TimeSpan? Duration { get; init => field = Positive(value); } = Positive(Duration);
    }

    /// <summary>
    /// Closes the circuit and keeps it closed, like <see cref="PeerCircuits.ForceClose"/>. The reply is
    /// <see cref="CommandTaken"/>.
    /// </summary>
    /// <param name="Peer">The peer whose circuit to close.</param>
    /// <param name="Duration">
    /// How long the circuit stays closed. Must be longer than zero. Null means until <see cref="Reset"/>.
    /// </param>
    /// <exception cref="ArgumentOutOfRangeException">The duration is not longer than zero.</exception>
    public sealed record ForceClose(PeerId Peer, TimeSpan? Duration = null) : ICommand
    {
        /// <summary>
        /// How long the circuit stays closed. Must be longer than zero. Null means until <see cref="Reset"/>.
        /// </summary>
        public TimeSpan? Duration { get; init => field = Positive(value); } = Positive(Duration);
    }

    /// <summary>
    /// Closes the circuit, ends a forced state and forgets earlier failures, like <see cref="PeerCircuits.Reset"/>. The
    /// reply is <see cref="CommandTaken"/>.
    /// </summary>
    /// <param name="Peer">The peer whose circuit to reset.</param>
    public sealed record Reset(PeerId Peer) : ICommand;

    /// <summary>Asks for the state of the circuit. The reply is <see cref="Position"/>.</summary>
    /// <param name="Peer">The peer to ask about. It is not added if it is unknown.</param>
    public sealed record GetState(PeerId Peer) : ICommand;

    /// <summary>Asks for the latest latencies of the peer. The reply is <see cref="Latencies"/>.</summary>
    /// <param name="Peer">The peer to ask about. It is not added if it is unknown.</param>
    public sealed record GetLatencyStats(PeerId Peer) : ICommand;

    /// <summary>Asks how long a call to the peer may take now. The reply is <see cref="TimeoutInForce"/>.</summary>
    /// <param name="Peer">The peer to ask about. It is not added if it is unknown.</param>
    public sealed record GetTimeout(PeerId Peer) : ICommand;

    /// <summary>
    /// Ends the quarantine of the peer, like <see cref="PeerCircuits.ReleaseQuarantine"/>. The reply is
    /// <see cref="CommandTaken"/>.
    /// </summary>
    /// <param name="Peer">The quarantined peer.</param>
    public sealed record ReleaseQuarantine(PeerId Peer) : ICommand;

    /// <summary>Asks for the state and the counters of the circuit. The reply is <see cref="Statistics"/>.</summary>
    /// <param name="Peer">The peer to ask about. It is not added if it is unknown.</param>
    public sealed record GetStats(PeerId Peer) : ICommand;

    /// <summary>
    /// Reports a latency that is neither success nor failure, like <see cref="PeerCircuits.RecordLatency"/>. The reply
    /// is <see cref="OutcomeTaken"/>.
    /// </summary>
    /// <param name="Peer">The peer that was measured.</param>
    /// <param name="Latency">The measured time, at least zero.</param>
    /// <exception cref="ArgumentOutOfRangeException">The latency is less than zero.</exception>
    public sealed record RecordLatency(PeerId Peer, TimeSpan Latency) : ICommand
    {
        /// <summary>The measured time, at least zero.</summary>
        public TimeSpan Latency { get; init => field = NotNegative(value)!.Value; } = NotNegative(Latency)!.Value;
    }

    /// <summary>The reply to a reported outcome or latency.</summary>
    /// <param name="Peer">The peer that the report was about.</param>
    /// <param name="Reply">Whether the outcome counted.</param>
    public sealed record OutcomeTaken(PeerId Peer, CompletionReply Reply) : IReply;

    /// <summary>The reply to an operator command.</summary>
    /// <param name="Peer">The peer that the command was about.</param>
    /// <param name="Reply">Whether the command was applied.</param>
    public sealed record CommandTaken(PeerId Peer, CommandReply Reply) : IReply;

    /// <summary>The reply to <see cref="GetStats"/>.</summary>
    /// <param name="Peer">The peer that was asked about.</param>
    /// <param name="Stats">The state and the counters of the peer's circuit.</param>
    public sealed record Statistics(PeerId Peer, CircuitStats Stats) : IReply;

    /// <summary>The reply to <see cref="GetState"/>.</summary>
    /// <param name="Peer">The peer that was asked about.</param>
    /// <param name="State">The state of the peer's circuit.</param>
    /// <param name="Mode">
    /// Whether the circuit's state follows successes and failures, or is set by an operator or a quarantine.
    /// </param>
    public sealed record Position(PeerId Peer, CircuitState State, CircuitMode Mode) : IReply;

    /// <summary>The reply to <see cref="GetLatencyStats"/>.</summary>
    /// <param name="Peer">The peer that was asked about.</param>
    /// <param name="Stats">The peer's latest latencies.</param>
    public sealed record Latencies(PeerId Peer, LatencyStats Stats) : IReply;

    /// <summary>The reply to <see cref="GetTimeout"/>.</summary>
    /// <param name="Peer">The peer that was asked about.</param>
    /// <param name="Timeout">The current timeout for calls to the peer.</param>
    public sealed record TimeoutInForce(PeerId Peer, TimeSpan Timeout) : IReply;

    /// <summary>The reply to a command for a peer that was removed, or that is unknown and cannot be added.</summary>
    /// <param name="Peer">The peer that the command named.</param>
    public sealed record PeerUnknown(PeerId Peer) : IReply;

    /// <summary>
    /// The circuit opened. Calls to the peer are refused; messages wait or are sent at a limited rate.
    /// </summary>
    /// <param name="Peer">The isolated peer.</param>
    /// <param name="Cause">Why the circuit opened.</param>
    /// <param name="LastFailure">The kind of the last failure.</param>
    /// <param name="Stats">The counters of the circuit at the time of this event.</param>
    public sealed record CircuitOpened(PeerId Peer, TransitionCause Cause, FailureCause LastFailure, CircuitStats Stats)
        : IEvent;

    /// <summary>
    /// The circuit is half-open. The outcomes of a few probes decide whether it closes or opens again.
    /// </summary>
    /// <param name="Peer">The peer that is probed.</param>
    /// <param name="Cause">Why the open period ended.</param>
    /// <param name="Stats">The counters of the circuit at the time of this event.</param>
    public sealed record CircuitHalfOpened(PeerId Peer, TransitionCause Cause, CircuitStats Stats) : IEvent;

    /// <summary>The circuit closed. Calls and messages pass again.</summary>
    /// <param name="Peer">The peer that can be used again.</param>
    /// <param name="Cause">
    /// Why the circuit closed: the peer recovered, an operator closed the circuit, or a less healthy peer took its slot
    /// in the isolation budget.
    /// </param>
    /// <param name="Stats">The counters of the circuit at the time of this event.</param>
    public sealed record CircuitClosed(PeerId Peer, TransitionCause Cause, CircuitStats Stats) : IEvent;

    /// <summary>
    /// The circuit closed. Or the circuit had to stay closed, and its peer is no longer suspected because it answers
    /// again or an operator let it in. Not published if the circuit closed only because a less healthy peer took its
    /// slot in the isolation budget, nor after a restart of the peer that opened no circuit.
    /// </summary>
    /// <remarks>
    /// The queue does not wait for subscribers, so call <see cref="PeerCircuits.AdvanceWatermark"/> at each checkpoint.
    /// </remarks>
    /// <param name="Peer">The peer that can be used again.</param>
    public sealed record PeerRecovered(PeerId Peer) : IEvent;

    /// <summary>
    /// Another process than before has answered the peer's session, whether or not the circuit has opened. The new
    /// process does not get the messages that the old one had acknowledged, so send it the state that it needs.
    /// </summary>
    /// <param name="Peer">The peer that has restarted, or has moved to another node.</param>
    public sealed record PeerRestarted(PeerId Peer) : IEvent;

    /// <summary>
    /// The direct link to a member has failed, and its messages now travel through another member. Published again if
    /// that carrier is replaced. See <c>creto.session.detours</c>.
    /// </summary>
    /// <param name="Peer">The member that is not reached directly.</param>
    /// <param name="Via">The member that carries the messages.</param>
    public sealed record DetourStarted(PeerId Peer, PeerId Via) : IEvent;

    /// <summary>The messages for a member travel over the direct link again.</summary>
    /// <param name="Peer">The member.</param>
    public sealed record DetourEnded(PeerId Peer) : IEvent;

    /// <summary>
    /// Akka.Remote has quarantined the connection to the peer. Akka.Remote now refuses every connection between the two
    /// processes, so the circuit cannot close until one of the processes restarts.
    /// </summary>
    /// <remarks>
    /// Restart the process that hung or was removed from an Akka.Cluster. If several nodes publish this event for the
    /// same peer, restart that peer. <see cref="PeerReport.NeedsRestart"/> tells whether the quarantine still applies.
    /// </remarks>
    /// <param name="Peer">The peer that is not reachable.</param>
    /// <param name="IsByPeer">
    /// True if the peer has quarantined this node, false if this node has quarantined the peer.
    /// </param>
    public sealed record ConnectionQuarantined(PeerId Peer, bool IsByPeer) : IEvent;

    /// <summary>
    /// The circuit should have opened, but this node may isolate no more members. The circuit stays closed, and the
    /// peer is suspected.
    /// </summary>
    /// <param name="Peer">The suspected peer.</param>
    /// <param name="Cause">
    /// Why the circuit should have opened. <c>None</c> if the reason was an operator command or a proven fault.
    /// </param>
    /// <param name="Refusal">Why the circuit may not open.</param>
    /// <param name="Stats">The counters of the circuit at the time of this event.</param>
    public sealed record IsolationRefused(
        PeerId Peer, TransitionCause Cause, IsolationRefusal Refusal, CircuitStats Stats) : IEvent;

    /// <summary>The circuit would have opened now, but it is in observe-only mode.</summary>
    /// <param name="Peer">The peer that would have been isolated.</param>
    /// <param name="Cause">Why the circuit would have opened.</param>
    /// <param name="Stats">The counters of the circuit at the time of this event.</param>
    public sealed record TripObserved(PeerId Peer, TransitionCause Cause, CircuitStats Stats) : IEvent;

    /// <summary>The settings of the circuit changed.</summary>
    /// <param name="Peer">The peer whose circuit changed.</param>
    /// <param name="Before">The previous settings.</param>
    /// <param name="After">The settings that apply now.</param>
    public sealed record SettingsChanged(PeerId Peer, PeerSettings Before, PeerSettings After) : IEvent;

    // Validate when the command is created. Otherwise the circuit would throw, and the sender would wait for a reply
    // that never comes.
    private static TimeSpan? NotNegative(TimeSpan? latency) => latency < TimeSpan.Zero
        ? throw new ArgumentOutOfRangeException(nameof(latency), latency, "A latency must not be negative.")
        : latency;

    private static TimeSpan? Positive(TimeSpan? duration) => duration <= TimeSpan.Zero
        ? throw new ArgumentOutOfRangeException(nameof(duration), duration, "A forced mode must last longer than zero.")
        : duration;

    // The records below send messages to peers, and report what happens to those messages.

    /// <summary>Sends a message to a peer, like <see cref="PeerCircuits.Send"/>.</summary>
    /// <param name="Peer">The peer that receives the message.</param>
    /// <param name="Payload">The message. It must be immutable.</param>
    /// <param name="Traits">
    /// How the message may be treated while the peer is unreachable. If null, the traits declared for the message's
    /// type apply, or else <see cref="MessageTraits.Default"/>.
    /// </param>
    /// <param name="Receipt">
    /// Whether the sender gets a reply: <see cref="Sent"/>, <see cref="Queued"/>, <see cref="Superseded"/>,
    /// <see cref="Forwarded"/> or <see cref="Rejected"/>.
    /// </param>
    public sealed record Send(PeerId Peer, object Payload, MessageTraits? Traits = null, bool Receipt = false)
        : ICommand
    {
        /// <summary>The message. It must be immutable.</summary>
        public object Payload { get; init; } = Payload ?? throw new ArgumentNullException(nameof(Payload));

        /// <summary>
        /// Serializes the message once for all receivers of a broadcast, or keeps the bytes that it already has.
        /// </summary>
        internal SerializeOnce? SerializeOnce { get; init; }

        /// <summary>
        /// The sender and the recipient. If null, the message goes from the sender of this command to the peer's target
        /// actor.
        /// </summary>
        internal Route? Route { get; init; }

        /// <summary>
        /// Whether a call that probes the half-open circuit has sent the message. Null if that is unknown, for example
        /// because an actor may have sent it for such a call.
        /// </summary>
        internal bool? IsOfProbe { get; init; }

        /// <summary>The caller that waits until the queue has room for the message. Null if no caller waits.</summary>
        internal SendRequest? Request { get; init; }
    }

    /// <summary>
    /// Sends a message through another peer if the addressee's circuit is open or the addressee is suspected. See
    /// <see cref="PeerCircuits.Relay"/>.
    /// </summary>
    /// <param name="Peer">The peer that receives the message.</param>
    /// <param name="Payload">
    /// The message. It must be immutable, and signed by its author, because the relaying peer may change it.
    /// </param>
    /// <param name="Traits">
    /// How the message may be treated while its receiver is unreachable. If null, the traits declared for the message's
    /// type apply, or else <c>MessageTraits.Default</c>.
    /// </param>
    /// <param name="Receipt">
    /// Whether the sender gets a reply that says what happened to the message. If the message is relayed, the reply is
    /// <see cref="Forwarded"/> and names the relaying peer.
    /// </param>
    /// <exception cref="ArgumentNullException">The message is null.</exception>
    public sealed record Relay(PeerId Peer, object Payload, MessageTraits? Traits = null, bool Receipt = false)
        : ICommand
    {
        /// <summary>
        /// The message. It must be immutable, and signed by its author, because the relaying peer may change it.
        /// </summary>
        public object Payload { get; init; } = Payload ?? throw new ArgumentNullException(nameof(Payload));
    }

    /// <summary>
    /// Wraps a peer's message for the target actor if <c>creto.session.ack = processed</c>. When the target actor has
    /// finished the work, it must reply with <see cref="Processed"/>. Only then is the peer's message acknowledged.
    /// </summary>
    /// <param name="Peer">The peer that sent the message.</param>
    /// <param name="Payload">The message.</param>
    /// <param name="Number">Identifies this delivery. Copy it into the <see cref="Processed"/> reply.</param>
    public sealed record Delivery(PeerId Peer, object Payload, long Number)
        : IPossiblyHarmful, INoSerializationVerificationNeeded;

    /// <summary>Confirms that the target has processed a <see cref="Delivery"/>. There is no reply.</summary>
    /// <param name="Peer">The peer that sent the message.</param>
    /// <param name="Number">The <c>Number</c> of the <c>Delivery</c> that was processed.</param>
    public sealed record Processed(PeerId Peer, long Number) : ICommand;

    /// <summary>
    /// Sends a message to every peer that can receive messages, like <see cref="PeerCircuits.Broadcast"/>. This node
    /// gets no copy, unless it is its own peer. Only <see cref="PeerCircuits.Supervisor"/> handles this command.
    /// </summary>
    /// <param name="Payload">The message. It must be immutable.</param>
    /// <param name="Traits">
    /// How the message may be treated while its receiver is unreachable. If null, the traits declared for the message's
    /// type apply, or else <c>MessageTraits.Default</c>.
    /// </param>
    public sealed record Broadcast(object Payload, MessageTraits? Traits = null)
        : IPossiblyHarmful, INoSerializationVerificationNeeded;

    /// <summary>
    /// Declares that the protocol no longer needs the instances of a lane up to <paramref name="Instance"/>, like
    /// <see cref="PeerCircuits.AdvanceWatermark"/>. Messages that have already left this node are not recalled.
    /// </summary>
    /// <param name="Lane">The lane: see <see cref="MessageTraits.Lane"/>.</param>
    /// <param name="Instance">The last instance that is no longer needed.</param>
    public sealed record AdvanceWatermark(string Lane, long Instance)
        : IPossiblyHarmful, INoSerializationVerificationNeeded;

    /// <summary>The receipt for a message that is on its way to the peer.</summary>
    /// <param name="Peer">The peer that receives the message.</param>
    public sealed record Sent(PeerId Peer) : IReply;

    /// <summary>The message is queued. <see cref="MessageEnded"/> reports its outcome later.</summary>
    /// <param name="Peer">The peer that the message is for.</param>
    /// <param name="Position">The position of the message in the queue, starting at 1.</param>
    /// <param name="Expires">The maximum time that the message stays queued if its peer acknowledges nothing.</param>
    public sealed record Queued(PeerId Peer, int Position, TimeSpan Expires) : IReply;

    /// <summary>The message is no longer needed, because a higher version was sent.</summary>
    /// <param name="Peer">The peer that the message was for.</param>
    public sealed record Superseded(PeerId Peer) : IReply;

    /// <summary>The message was passed to another peer, which will answer or relay it.</summary>
    /// <param name="Peer">The peer that the message was for.</param>
    /// <param name="Alternative">The peer that got the message instead of the addressee.</param>
    public sealed record Forwarded(PeerId Peer, PeerId Alternative) : IReply;

    /// <summary>The message was refused.</summary>
    /// <param name="Peer">The peer that the message was for.</param>
    /// <param name="Reason">Why the message was refused, in a sentence.</param>
    /// <param name="RetryAfter">
    /// How long to wait before a retry. Always null at present, because a message that could be sent later is queued
    /// instead of rejected.
    /// </param>
    public sealed record Rejected(PeerId Peer, string Reason, TimeSpan? RetryAfter) : IReply;

    /// <summary>
    /// Reports the outcome of a message whose sender got <see cref="Queued"/>. A sender that uses <c>Ask</c> does not
    /// get this report, because an <c>Ask</c> accepts only one reply.
    /// </summary>
    /// <param name="Peer">The peer that the message was for.</param>
    /// <param name="Payload">The message.</param>
    /// <param name="Outcome">How the message ended.</param>
    public sealed record MessageEnded(PeerId Peer, object Payload, PendingOutcome Outcome) : IReply
    {
        // A message of a backlog stays serialized until it is read, because a whole backlog may end at once.
        private object _payload = Payload;

        /// <summary>
        /// The message. If it has waited in a backlog, this is a copy that is read from its serialized form, unless the
        /// message is of a class and you have kept the original.
        /// </summary>
        public object Payload
        {
            get
            {
                if (_payload is Outgoing compact)
                    Interlocked.CompareExchange(ref _payload, compact.Message, compact);
                return _payload;
            }
            init => _payload = value;
        }

        /// <summary>Returns whether two reports have the same peer, message and outcome.</summary>
        public bool Equals(MessageEnded? other) =>
            other is not null && Peer == other.Peer && Outcome == other.Outcome && Equals(Payload, other.Payload);

        /// <inheritdoc/>
        public override int GetHashCode() => HashCode.Combine(Peer, Payload, Outcome);
    }

    /// <summary>
    /// A message cannot reach its peer, and waiting will not help. Published for the first message of each peer, type
    /// and reason, then at most once a minute.
    /// </summary>
    /// <remarks>Each such message is also published as an Akka <c>Dropped</c>, up to a limit per second.</remarks>
    /// <param name="Peer">The peer that the message was for.</param>
    /// <param name="Payload">The message.</param>
    /// <param name="Reason">Why the message was refused and how to fix that, in a sentence.</param>
    public sealed record MessageRefused(PeerId Peer, object Payload, string Reason) : IEvent;

    /// <summary>
    /// Published when so many messages wait for the peer that senders should slow down, and again when the queue has
    /// drained enough. Senders are not blocked: if a queue is full, a new message replaces the oldest message.
    /// </summary>
    /// <param name="Peer">The peer that the messages wait for.</param>
    /// <param name="IsBusy">Whether senders should slow down.</param>
    public sealed record PeerBusy(PeerId Peer, bool IsBusy) : IEvent;
}
