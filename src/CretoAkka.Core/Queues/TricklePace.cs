using System.ComponentModel;

namespace CretoAkka.Core.Queues;

/// <summary>The rate limit for sending to a peer whose circuit is not closed: a token bucket.</summary>
/// <remarks>
/// <para>
/// The bucket starts with four tokens. Each allows one frame of <see cref="FrameBytes"/>. While the last frame is
/// acknowledged, a new token comes every 250 ms. So a healthy peer whose circuit an operator holds open receives nearly
/// all important messages.
/// </para>
/// <para>
/// Once a frame is acknowledged, its round trip also counts toward the refill, for at most one token. So a token comes
/// every 250 ms even if the peer is far away, and a peer that acknowledges slowly does not collect tokens for a burst.
/// </para>
/// <para>
/// Without tokens and without an acknowledgement, one frame of at most <see cref="ProbeBytes"/> may leave in each probe
/// interval. The interval doubles with each such frame, up to 8 s, and returns to its first value when the peer sends
/// something. A message that is larger than this limit leaves alone, and the next frame waits correspondingly longer.
/// </para>
/// <para>Immutable. Time is an argument and must never go back.</para>
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record TricklePace
{
    /// <summary>The size limit of a frame that uses a token, in bytes.</summary>
    public const int FrameBytes = 32 * 1024;

    /// <summary>The size limit of a frame without a token, in bytes.</summary>
    public const int ProbeBytes = 8 * 1024;

    private const int MaxTokens = 4;
    private static readonly TimeSpan RefillInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan MaxInterval = TimeSpan.FromSeconds(8);

    private readonly TimeSpan _probeInterval;

    private TimeSpan Interval { get; init; }

    private TimeSpan LastSentAt { get; init; }

    private int IntervalsDue { get; init; } = 1;

    private bool IsAcknowledged { get; init; }

    private bool IsHeard { get; init; }

    // The number of tokens at RefilledAt. Credit is the time already earned toward the next one.
    private int Tokens { get; init; } = MaxTokens;

    private TimeSpan Credit { get; init; }

    private TimeSpan RefilledAt { get; init; }

    /// <summary>Creates the pace for a peer to which nothing was sent yet.</summary>
    /// <param name="probeInterval">The first interval between frames for a peer that does not answer.</param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="probeInterval"/> is zero or negative.</exception>
    public TricklePace(TimeSpan probeInterval)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(probeInterval, TimeSpan.Zero);
        (_probeInterval, Interval) = (probeInterval, probeInterval);
    }

    /// <summary>The number of the last frame, from 1; 0 if none was sent.</summary>
    public long Frame { get; private init; }

    /// <summary>Returns how many bytes a frame may contain that leaves now.</summary>
    /// <param name="now">The current monotonic time.</param>
    /// <returns>0 if no frame may leave now.</returns>
    public int Allowance(TimeSpan now) =>
        Refill(now).Tokens > 0 ? FrameBytes : !IsAcknowledged && now >= NextProbe ? ProbeBytes : 0;

    /// <summary>Returns the earliest time at which a frame may leave, if the peer sends nothing before.</summary>
    /// <param name="now">The current monotonic time.</param>
    public TimeSpan NextAt(TimeSpan now)
    {
        var counted = Refill(now);
        var next = counted.Tokens > 0 ? now
            : IsAcknowledged ? now + (RefillInterval - counted.Credit)
            : NextProbe;
        return next > now ? next : now;
    }

    /// <summary>Records that a frame left.</summary>
    /// <param name="bytes">
    /// The size of the frame. It may exceed <see cref="Allowance"/> only if the frame contains a single message.
    /// </param>
    /// <param name="now">The current monotonic time.</param>
    public TricklePace Sent(int bytes, TimeSpan now)
    {
        var counted = Refill(now);
        var takesToken = counted.Tokens > 0;
        return counted with
        {
            Frame = Frame + 1,
            Tokens = takesToken ? counted.Tokens - 1 : 0,
            Interval = takesToken ? Interval : IsHeard ? _probeInterval : Doubled(Interval),
            IntervalsDue = takesToken ? 1 : Math.Max(1, (bytes + ProbeBytes - 1) / ProbeBytes),
            LastSentAt = now,
            IsAcknowledged = false,
            IsHeard = false,
        };
    }

    /// <summary>
    /// Records that the peer acknowledged all messages of a frame. For an earlier frame than the last, this only shows
    /// that the peer is alive.
    /// </summary>
    /// <param name="frame">The number of the frame, see <see cref="Frame"/>.</param>
    /// <param name="now">The current monotonic time.</param>
    public TricklePace Acknowledged(long frame, TimeSpan now)
    {
        var counted = Refill(now).Heard();
        if (IsAcknowledged || frame != Frame || frame == 0)
            return counted;
        var roundTrip = now - LastSentAt < RefillInterval ? now - LastSentAt : RefillInterval;
        return (counted with { IsAcknowledged = true, Credit = counted.Credit + roundTrip }).Refill(now);
    }

    /// <summary>
    /// Records that the peer sent something. This shows that it is alive, but not that it receives what is sent to it.
    /// </summary>
    public TricklePace Heard() => this with { Interval = _probeInterval, IsHeard = true };

    private TimeSpan NextProbe => LastSentAt + (Interval * IntervalsDue);

    private TricklePace Refill(TimeSpan now)
    {
        var credit = IsAcknowledged ? Credit + (now - RefilledAt) : Credit;
        var earned = credit.Ticks / RefillInterval.Ticks;
        var isFull = Tokens + earned >= MaxTokens;
        return this with
        {
            Tokens = isFull ? MaxTokens : Tokens + (int)earned,
            Credit = isFull ? TimeSpan.Zero : credit - (RefillInterval * earned),
            RefilledAt = now,
        };
    }

    private TimeSpan Doubled(TimeSpan interval)
    {
        var longest = _probeInterval > MaxInterval ? _probeInterval : MaxInterval;
        return interval * 2 < longest ? interval * 2 : longest;
    }
}
