using System.Collections.Immutable;

namespace CretoAkka.Core.Sessions;

/// <summary>Tells a sender which of its messages and markers have arrived.</summary>
/// <param name="Nonce">
/// The secret number that the sender chose for this session. It proves that the acknowledgement comes from a node that
/// has received this session's messages.
/// </param>
/// <param name="Incarnation">Identifies the receiver's process. The value changes when the process restarts.</param>
/// <param name="Marker">The highest marker that arrived, or 0 if no marker has arrived.</param>
internal readonly record struct Acknowledgement(ulong Nonce, long Incarnation, long Marker)
{
    /// <summary>One report for each stream.</summary>
    public ImmutableArray<StreamReport> Streams { get => field.IsDefault ? [] : field; init; }

    /// <summary>
    /// The sum of <see cref="StreamPosition.Weight"/> over all frames that had arrived when <see cref="Marker"/>
    /// arrived. The sender derives the loss rate from this sum.
    /// </summary>
    public long Arrived { get; init; }

    /// <summary>The state of the target actor's mailbox.</summary>
    public MailboxState Mailbox { get; init; }

    /// <summary>
    /// How long the receiver says it has held back the answer to <see cref="Marker"/>.
    /// </summary>
    public TimeSpan Delay { get; init; }

    /// <summary>
    /// The highest marker that has arrived and waits for a confirmation, or 0. It is no answer to that marker, but it
    /// shows which messages are lost.
    /// </summary>
    public long WaitingMarker { get; init; }

    /// <summary>
    /// A number that grows when the target confirms messages that are ahead of this session's, such as those of other
    /// senders. A replayed acknowledgement repeats the number, and so shows no progress.
    /// </summary>
    public long BacklogProgress { get; init; }

    /// <summary>A number that grows while the receiver lacks memory, and its actors work through their mail.</summary>
    public long RoomProgress { get; init; }

    /// <summary>Whether the receiver has delivered all that it has received, and takes more.</summary>
    public bool IsPlain
    {
        get
        {
            foreach (var report in Streams)
            {
                if (report is not { Deferral: Deferral.None, Exceptions: [] } || report.Through != report.Received)
                    return false;
            }
            return Mailbox == MailboxState.Normal && WaitingMarker == 0;
        }
    }
}

/// <summary>The result of validating an acknowledgement.</summary>
internal enum AckVerdict
{
    /// <summary>The acknowledgement is valid and was applied.</summary>
    Accepted,

    /// <summary>
    /// The acknowledgement belongs to another session or is forged. Count it in your statistics, and otherwise ignore
    /// it.
    /// </summary>
    WrongNonce,

    /// <summary>
    /// The acknowledgement comes from another process of the peer. Return the outstanding messages to the queue and
    /// begin a new session.
    /// </summary>
    OtherIncarnation,

    /// <summary>
    /// The acknowledgement covers a message or marker that was never sent. Count a failure and begin a new session.
    /// </summary>
    BeyondSent,

    /// <summary>The acknowledgement is inconsistent. Count a failure and begin a new session.</summary>
    Malformed,
}
