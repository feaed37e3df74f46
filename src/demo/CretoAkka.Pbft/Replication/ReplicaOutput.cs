using CretoAkka.Pbft.Durability;
using CretoAkka.Pbft.Messages;

namespace CretoAkka.Pbft.Replication;

/// <summary>
/// An action or event from a replica. Outputs must be handled in order: nothing that follows a <see cref="Persist"/>,
/// in this list or a later one, may be sent until the record is on disk.
/// </summary>
public closed record ReplicaOutput
{
    /// <summary>Send to every other replica. Safety never depends on delivery.</summary>
    public sealed record Broadcast(SignedMessage Message) : ReplicaOutput
    {
        /// <summary>The kind of message.</summary>
        public MessageKind Kind => Message.Message.Kind;

        /// <summary>The view it belongs to; 0 for a kind that has none.</summary>
        public long View => Message.Message switch
        {
            SlotMessage m => m.View,
            Status m => m.View,
            ViewChange m => m.View,
            NewView m => m.View,
            _ => 0,
        };

        /// <summary>The sequence number of a slot message; 0 for other kinds.</summary>
        public long Sequence => Message.Message is SlotMessage m ? m.Sequence : 0;
    }

    /// <summary>Send to one other replica.</summary>
    public sealed record SendTo(string Replica, SignedMessage Message) : ReplicaOutput;

    /// <summary>Send to a client.</summary>
    public sealed record ReplyTo(string Client, SignedMessage Message) : ReplicaOutput;

    /// <summary>
    /// Make a record durable before handling any later output, of this step or a later one. Several records may share
    /// one write. See <see cref="DurableRecord"/> for which records may be deleted.
    /// </summary>
    public sealed record Persist(DurableRecord Record) : ReplicaOutput;

    /// <summary>
    /// A slot was executed. Slots are reported in order and without gaps, except for those skipped by
    /// <see cref="StateInstalled"/> and, after a restore, those executed in an earlier run. One <see cref="Executed"/>
    /// follows for each request; the null request has none.
    /// </summary>
    /// <param name="Sequence">The sequence number.</param>
    /// <param name="Batch">The digest of the batch.</param>
    /// <param name="Requests">How many requests follow.</param>
    public sealed record BatchExecuted(long Sequence, Digest Batch, int Requests) : ReplicaOutput;

    /// <summary>A request was executed.</summary>
    /// <param name="Sequence">The sequence number.</param>
    /// <param name="Client">The client that sent the request.</param>
    /// <param name="Timestamp">The timestamp of the request.</param>
    /// <param name="Operation">The requested operation.</param>
    /// <param name="Result">The result; empty if the request was not applied.</param>
    /// <param name="Applied">False for a request that had been executed before.</param>
    public sealed record Executed(
        long Sequence, string Client, long Timestamp, Bytes Operation, Bytes Result, bool Applied) : ReplicaOutput;

    /// <summary>
    /// A checkpoint is stable. Messages for sequence numbers up to it, and earlier CHECKPOINTs, are obsolete.
    /// </summary>
    /// <param name="Sequence">The sequence number.</param>
    /// <param name="State">The digest of the replicated state.</param>
    public sealed record CheckpointStable(long Sequence, Digest State) : ReplicaOutput;

    /// <summary>
    /// A state transfer has completed. All slots up to its checkpoint count as executed, without having run here.
    /// </summary>
    /// <param name="Sequence">The sequence number.</param>
    public sealed record StateInstalled(long Sequence) : ReplicaOutput;

    /// <summary>The replica has left its view and started a view change.</summary>
    /// <param name="View">The view it moves to.</param>
    public sealed record ViewChangeStarted(long View) : ReplicaOutput;

    /// <summary>The replica has accepted the view's NEW-VIEW. Messages of earlier views are obsolete.</summary>
    /// <param name="View">The view.</param>
    /// <param name="Primary">Its primary.</param>
    public sealed record ViewEntered(long View, string Primary) : ReplicaOutput;

    /// <summary>The replica that had lost its log votes again.</summary>
    public sealed record Recovered : ReplicaOutput
    {
        /// <summary>The shared instance.</summary>
        public static readonly Recovered Instance = new();
    }

    /// <summary>A message was not used.</summary>
    /// <param name="Signer">The claimed signer; null if the message could not be decoded.</param>
    /// <param name="Reason">The reason for the rejection.</param>
    /// <param name="Authenticated">Whether the signature was verified. Only then can the signer be blamed.</param>
    public sealed record Rejected(string? Signer, RejectReason Reason, bool Authenticated) : ReplicaOutput
    {
        /// <summary>The decoding error, if <see cref="Reason"/> is Malformed.</summary>
        public DecodeError DecodeError { get; init; }

        /// <summary>The message; null if it could not be decoded.</summary>
        public SignedMessage? Message { get; init; }

        /// <summary>
        /// The signer's earlier message, if <see cref="Reason"/> is Equivocation. Together with <see cref="Message"/>,
        /// it proves the equivocation to anyone who knows the signer's key.
        /// </summary>
        public SignedMessage? Conflicting { get; init; }

        /// <summary>Whether the sender misbehaved, or the message is merely not usable at present.</summary>
        public Verdict Verdict => Reason.ToVerdict();
    }
}
