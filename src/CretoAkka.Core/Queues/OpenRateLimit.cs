namespace CretoAkka.Core.Queues;

/// <summary>The rate limit for sending to a peer whose circuit is not closed: a token bucket.</summary>
/// <remarks>
/// <para>
/// The bucket starts with four tokens. Each token allows one frame of <see cref="FrameBytes"/>. One token is refilled
/// every 250 ms, but the refill pauses from when a frame is sent until the most recent frame is acknowledged. A healthy
/// peer whose circuit an operator holds open keeps acknowledging, so it receives nearly all important messages.
/// </para>
/// <para>
/// When the refill resumes, the frame's round-trip time counts as refill time, so that a distant peer does not get
/// fewer tokens than a near one. At most 250 ms (one token) count, so that a peer that acknowledges slowly cannot
/// collect tokens for a burst.
/// </para>
/// <para>
/// If the bucket is empty and the last frame is unacknowledged, one frame of at most <see cref="ProbeBytes"/> may be
/// sent per probe interval. The interval doubles with each such frame, up to 8 s, and is reset when the peer sends
/// something. A message larger than <see cref="ProbeBytes"/> is sent alone, and the next frame waits proportionally
/// longer.
/// </para>
/// <para>
/// Immutable. The times passed in must never decrease.
/// </para>
/// </remarks>
internal sealed record OpenRateLimit
{
    /// <summary>
    /// The size limit in bytes of a frame (a batch of messages) that is sent while the token bucket is not empty.
    /// </summary>
    public const int FrameBytes = 32 * 1024;

    /// <summary>
    /// The size limit in bytes of a frame (a batch of messages) that is sent while the token bucket is empty.
    /// </summary>
    public const int ProbeBytes = 8 * 1024;

    private const int MaxTokens = 4;
    private static readonly TimeSpan RefillInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan MaxInterval = TimeSpan.FromSeconds(8);

    private readonly TimeSpan _probeInterval;

    private TimeSpan Interval { get; init; }

    private TimeSpan LastSentAt { get; init; }

    private int IntervalsDue { get; init; } = 1;

    private bool IsAcknowledged { get; init; }

    private bool HasPeerActivity { get; init; }

    // Tokens is the number of tokens at the time RefilledAt. Credit is the time already earned toward the next token.
    private int Tokens { get; init; } = MaxTokens;

    private TimeSpan Credit { get; init; }

    private TimeSpan RefilledAt { get; init; }

    /// <summary>Creates the rate limit for a peer to which nothing has been sent yet.</summary>
    /// <param name="probeInterval">The first interval between frames for a peer that does not answer.</param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="probeInterval"/> is zero or negative.</exception>
    public OpenRateLimit(TimeSpan probeInterval)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(probeInterval, TimeSpan.Zero);
        (_probeInterval, Interval) = (probeInterval, probeInterval);
    }

    /// <summary>
    /// The number of the last frame sent. Frames are numbered from 1; 0 means that no frame was sent.
    /// </summary>
    public long Frame { get; private init; }

    /// <summary>Returns the maximum size in bytes of a frame that is sent now.</summary>
    /// <param name="now">The current monotonic time.</param>
    /// <returns>0 if no frame may be sent now.</returns>
    public int Allowance(TimeSpan now) =>
        Refill(now).Tokens > 0 ? FrameBytes : !IsAcknowledged && now >= NextProbe ? ProbeBytes : 0;

    /// <summary>
    /// Returns the earliest time at which a frame may be sent, assuming that nothing arrives from the peer until then.
    /// </summary>
    /// <param name="now">The current monotonic time.</param>
    public TimeSpan NextAt(TimeSpan now)
    {
        var counted = Refill(now);
        var next = counted.Tokens > 0 ? now
            : IsAcknowledged ? now + (RefillInterval - counted.Credit)
            : NextProbe;
        return next > now ? next : now;
    }

    /// <summary>Records that a frame was sent.</summary>
    /// <param name="bytes">
    /// The size of the frame. It may exceed <see cref="Allowance"/> only if the frame contains a single message.
    /// </param>
    /// <param name="now">The current monotonic time.</param>
    public OpenRateLimit Sent(int bytes, TimeSpan now)
    {
        var counted = Refill(now);
        var takesToken = counted.Tokens > 0;
        return counted with
        {
            Frame = Frame + 1,
            Tokens = takesToken ? counted.Tokens - 1 : 0,
            Interval = takesToken ? Interval : HasPeerActivity ? _probeInterval : Doubled(Interval),
            IntervalsDue = takesToken ? 1 : Math.Max(1, (bytes + ProbeBytes - 1) / ProbeBytes),
            LastSentAt = now,
            IsAcknowledged = false,
            HasPeerActivity = false,
        };
    }

    /// <summary>
    /// Records that the peer acknowledged all messages of a frame. Only the acknowledgement of the most recent frame
    /// resumes the refill; that of an older frame only shows that the peer is alive.
    /// </summary>
    /// <param name="frame">The number of the frame, see <see cref="Frame"/>.</param>
    /// <param name="now">The current monotonic time.</param>
    public OpenRateLimit Acknowledged(long frame, TimeSpan now)
    {
        var counted = Refill(now).OnPeerActivity();
        if (IsAcknowledged || frame != Frame || frame == 0)
            return counted;
        var roundTrip = now - LastSentAt < RefillInterval ? now - LastSentAt : RefillInterval;
        return (counted with { IsAcknowledged = true, Credit = counted.Credit + roundTrip }).Refill(now);
    }

    /// <summary>
    /// Records that the peer sent something, which resets the probe interval. No tokens are added, because this does
    /// not show that the peer receives frames.
    /// </summary>
    public OpenRateLimit OnPeerActivity() => this with { Interval = _probeInterval, HasPeerActivity = true };

    private TimeSpan NextProbe => LastSentAt + (Interval * IntervalsDue);

    private OpenRateLimit Refill(TimeSpan now)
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
        var max = _probeInterval > MaxInterval ? _probeInterval : MaxInterval;
        return interval * 2 < max ? interval * 2 : max;
    }
}
