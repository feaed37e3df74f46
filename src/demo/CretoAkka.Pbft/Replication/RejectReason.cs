namespace CretoAkka.Pbft.Replication;

/// <summary>What a rejected message implies about its sender.</summary>
public enum Verdict
{
    /// <summary>No correct replica or client sends this.</summary>
    Reject,

    /// <summary>
    /// Replicas that executed the same requests have different states, but no particular replica can be blamed. Either
    /// execution is nondeterministic or a machine is faulty. Needs an operator's attention.
    /// </summary>
    Alarm,

    /// <summary>The message is late, early, a duplicate or over a limit. This implies no fault.</summary>
    Ignore,
}

/// <summary>Why a message was not used.</summary>
public enum RejectReason
{
    /// <summary>The bytes could not be decoded.</summary>
    Malformed,

    /// <summary>A kind that replicas do not receive.</summary>
    UnexpectedKind,

    /// <summary>The signer is not a member of the group.</summary>
    UnknownSender,

    /// <summary>A pre-prepare by a backup, or a prepare by the primary.</summary>
    WrongRole,

    /// <summary>The content does not match its digest.</summary>
    DigestMismatch,

    /// <summary>The signature is not the signer's.</summary>
    BadSignature,

    /// <summary>The primary proposed a request that its client did not sign.</summary>
    BadRequestSignature,

    /// <summary>The signer already sent a conflicting message of the same kind, view and sequence number.</summary>
    Equivocation,

    /// <summary>A commit, checkpoint or prepared certificate lacks the valid votes of a quorum.</summary>
    InvalidCertificate,

    /// <summary>A proposal without requests. Only a NEW-VIEW may assign the null request.</summary>
    EmptyBatch,

    /// <summary>A NEW-VIEW whose VIEW-CHANGEs are not those of a quorum for its view.</summary>
    InvalidNewView,

    /// <summary>The primary's proposal conflicts with the batch that its own NEW-VIEW assigned.</summary>
    AgainstNewView,

    /// <summary>A CHECKPOINT for a sequence number at which no checkpoint is taken.</summary>
    NoCheckpoint,

    /// <summary>A CHECKPOINT whose digest differs from ours.</summary>
    StateMismatch,

    /// <summary>Our own message came back.</summary>
    OwnMessage,

    /// <summary>The message belongs to an earlier view.</summary>
    StaleView,

    /// <summary>The message belongs to a later view.</summary>
    FutureView,

    /// <summary>The sequence number is already executed or covered by a stable checkpoint.</summary>
    BelowWindow,

    /// <summary>The sequence number is above the high watermark.</summary>
    AboveWindow,

    /// <summary>The message was already received.</summary>
    Duplicate,

    /// <summary>The quorum was already reached. The vote's signature was not verified.</summary>
    Unneeded,

    /// <summary>Something that we did not ask for.</summary>
    Unrequested,

    /// <summary>A later request of this client was already executed.</summary>
    StaleRequest,

    /// <summary>This request, or a later one of the same client, is already pending.</summary>
    InProgress,

    /// <summary>Too many requests are pending.</summary>
    Overloaded,

    /// <summary>We wait for this view's NEW-VIEW.</summary>
    NotInView,

    /// <summary>We are the primary and do not vote.</summary>
    NotVoting,

    /// <summary>The peer asked too often.</summary>
    Throttled,
}

/// <summary>Classifies rejection reasons.</summary>
public static class RejectReasons
{
    /// <summary>Maps a reason to a verdict on the sender.</summary>
    public static Verdict ToVerdict(this RejectReason reason) =>
        reason < RejectReason.StateMismatch ? Verdict.Reject
        : reason == RejectReason.StateMismatch ? Verdict.Alarm
        : Verdict.Ignore;
}
