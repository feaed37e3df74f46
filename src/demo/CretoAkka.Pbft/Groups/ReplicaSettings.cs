using System.Globalization;
using CretoAkka.Pbft.Messages;

namespace CretoAkka.Pbft.Groups;

/// <summary>
/// The bounds and intervals of one replica. Immutable; a replica refuses values out of range.
/// </summary>
public sealed record ReplicaSettings
{
    /// <summary>The defaults: a view timeout of 1 s, and a STATUS interval of half that.</summary>
    public static readonly ReplicaSettings Default = new();

    /// <summary>Whether the replica votes.</summary>
    public ReplicaMode Mode { get; init; } = ReplicaMode.Voting;

    /// <summary>
    /// L: how many sequence numbers are accepted above the last stable checkpoint. From 2 to
    /// <see cref="MessageLimits.StatusSlots"/>; the same at every replica. Large groups use a smaller window; see
    /// <see cref="Watermarks"/>.
    /// </summary>
    public int Window { get; init; } = 128;

    /// <summary>
    /// K: a checkpoint is taken every K sequence numbers. At least 1, and the same at every replica. Capped at half the
    /// window.
    /// </summary>
    public int CheckpointInterval { get; init; } = 64;

    /// <summary>
    /// T: how long a backup waits for a request to be executed before it asks for a view change. Doubles with each
    /// consecutive view change. Above zero.
    /// </summary>
    public TimeSpan ViewTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The maximum number of requests in a PRE-PREPARE. From 1 to <see cref="MessageLimits.BatchRequests"/>; 1 disables
    /// batching.
    /// </summary>
    public int MaxBatch { get; init; } = 64;

    /// <summary>
    /// The maximum number of unexecuted proposals at the primary. Further requests wait and are batched. At least 1.
    /// </summary>
    public int MaxInFlight { get; init; } = 16;

    /// <summary>
    /// Identifies this run, so that a recovering replica can ignore answers meant for an earlier run. Must differ at
    /// each start of a replica that may be recovering: use a random number or a start counter. Above 0.
    /// </summary>
    public long Incarnation { get; init; } = 1;

    /// <summary>The interval between STATUS broadcasts, intended to be half of T. Above zero.</summary>
    public TimeSpan StatusInterval { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>The maximum number of pending requests. Each client has at most one. At least 1.</summary>
    public int MaxPendingRequests { get; init; } = 1024;

    /// <summary>The maximum number of slots requested by one FETCH. From 1 to <see cref="Window"/>.</summary>
    public int FetchBatch { get; init; } = 32;

    /// <summary>The maximum number of messages in the answer to one STATUS or FETCH. At least 1.</summary>
    public int MaxAnswer { get; init; } = 64;

    /// <summary>
    /// The maximum size of the answer to one STATUS or FETCH. The first message is sent regardless of its size.
    /// </summary>
    public int MaxAnswerBytes { get; init; } = MessageLimits.Frame;

    /// <summary>
    /// The maximum number of answers to one peer per STATUS interval. Limits the effect of a flood of queries.
    /// </summary>
    public int MaxAnswersPerInterval { get; init; } = 64;

    internal void Validate()
    {
        Check(Window, 2, MessageLimits.StatusSlots, nameof(Window));
        Check(CheckpointInterval, 1, int.MaxValue, nameof(CheckpointInterval));
        Check(ViewTimeout, TimeSpan.FromTicks(1), TimeSpan.MaxValue, nameof(ViewTimeout));
        Check(MaxBatch, 1, MessageLimits.BatchRequests, nameof(MaxBatch));
        Check(MaxInFlight, 1, int.MaxValue, nameof(MaxInFlight));
        Check(Incarnation, 1, long.MaxValue, nameof(Incarnation));
        Check(FetchBatch, 1, Window, nameof(FetchBatch));
        Check(MaxPendingRequests, 1, int.MaxValue, nameof(MaxPendingRequests));
        Check(MaxAnswer, 1, int.MaxValue, nameof(MaxAnswer));
        Check(MaxAnswerBytes, 1, int.MaxValue, nameof(MaxAnswerBytes));
        Check(MaxAnswersPerInterval, 1, int.MaxValue, nameof(MaxAnswersPerInterval));
        Check(StatusInterval, TimeSpan.FromTicks(1), TimeSpan.MaxValue, nameof(StatusInterval));
    }

    private static void Check<T>(T value, T min, T max, string name) where T : IComparable<T>, IFormattable
    {
        if (value.CompareTo(min) < 0 || value.CompareTo(max) > 0)
            throw new ArgumentException(
                string.Create(CultureInfo.InvariantCulture, $"{name} = {value} must be from {min} to {max}"), name);
    }
}

/// <summary>Whether a replica may vote.</summary>
public enum ReplicaMode
{
    /// <summary>The replica votes. Safe only if it remembers every vote it has sent, or has never voted.</summary>
    Voting,

    /// <summary>
    /// The replica started without its log and could contradict its earlier votes, so it counts as faulty. It sends no
    /// proposal, vote, COMPLAINT, VIEW-CHANGE or NEW-VIEW, but it fetches, executes, replies and sends CHECKPOINTs.
    /// It asks a quorum for their stable checkpoints, and resumes voting once a checkpoint two windows above the
    /// highest answer is stable. That checkpoint covers every slot it may have voted on.
    /// </summary>
    Recovering,
}
