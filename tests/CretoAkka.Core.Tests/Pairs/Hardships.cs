namespace CretoAkka.Core.Tests.Pairs;

/// <summary>The kinds of faults and traffic in a run of a <see cref="LinkPair"/>.</summary>
[Flags]
public enum Hardships
{
    None = 0,

    /// <summary>Single frames, pings and answers are lost.</summary>
    Loss = 1,

    /// <summary>
    /// Frames, pings and answers are delayed so that they overtake each other, and some arrive twice.
    /// </summary>
    Disorder = 2,

    /// <summary>The connection breaks for a while, or an operator forces the circuit open.</summary>
    Outages = 4,

    /// <summary>For a while, the peer has no target, or no memory for large messages.</summary>
    Deferrals = 8,

    /// <summary>For a while, the target processes nothing.</summary>
    Pauses = 16,

    /// <summary>The target confirms each message.</summary>
    Confirmations = 32,

    /// <summary>Some messages are replies, to an Ask or to an actor.</summary>
    Replies = 64,

    /// <summary>
    /// Some messages expire or become obsolete, there are few retries, and the wait for a target is short.
    /// </summary>
    GivingUp = 128,

    /// <summary>The peer's process restarts.</summary>
    Restarts = 256,

    All = 511,
}
