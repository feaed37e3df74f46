using System.ComponentModel;

namespace CretoAkka.Core.Sessions;

/// <summary>The settings of a session, which both sides use. The values are not validated here.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SessionPolicy
{
    /// <summary>The default settings.</summary>
    public static readonly SessionPolicy Default = new();

    private const double MarkedShare = 0.8;

    /// <summary>The number of messages that may be unacknowledged. At least 1. See also <see cref="Span"/>.</summary>
    public int WindowMessages { get; init; } = 2048;

    /// <summary>
    /// The number of bytes that may be unacknowledged. At least 1. A larger message is sent when no other is
    /// unacknowledged.
    /// </summary>
    public int WindowBytes { get; init; } = 128 * 1024;

    /// <summary>
    /// The size up to which the window grows from <see cref="WindowBytes"/>. It grows to what the peer acknowledged in
    /// the last 100 ms, or in two round trips if these take longer. The default, 0, keeps the window fixed.
    /// </summary>
    public int WindowMaxBytes { get; init; }

    /// <summary>The shortest time to wait for the acknowledgement of a marker.</summary>
    public TimeSpan MinTimeout { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>The longest time to wait for the acknowledgement of a marker.</summary>
    public TimeSpan MaxTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The number of markers that are sent within one timeout while anything is unacknowledged. At least 1. Set it to
    /// the failure threshold of the circuit.
    /// </summary>
    public int MarkersPerTimeout { get; init; } = 5;

    /// <summary>
    /// How many markers are sent at a faster rate, as if the timeout were <see cref="MinTimeout"/>, at the start of a
    /// session and after each recovery of the peer. At least 0.
    /// </summary>
    /// <remarks>
    /// An adaptive timeout needs samples. With these markers it has them after about a second, instead of after several
    /// of the long timeouts that apply until then.
    /// </remarks>
    public int FirstMarkers { get; init; }

    /// <summary>
    /// The share of the messages before a marker that may be missing without making the marker fail. From 0 to less
    /// than 1.
    /// </summary>
    public double MaxLoss { get; init; } = 0.10;

    /// <summary>The interval between markers while nothing is unacknowledged.</summary>
    public TimeSpan KeepAlive { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The number of messages after which a receiver sends an acknowledgement at once. At least 1. If a quarter of
    /// <see cref="WindowMessages"/> is less, that number applies. The acknowledgement may wait for the next frame if
    /// <see cref="Links.LinkFrame{TItem}.IsFollowed"/> announces one.
    /// </summary>
    public int AckEvery { get; init; } = 32;

    /// <summary>
    /// The longest time for which a receiver delays an acknowledgement. <see cref="AckWithin"/> may be shorter.
    /// </summary>
    public TimeSpan AckDelay { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// The number of ranges in each list of an acknowledgement. At least 1. It must be the same on every node, because
    /// a list of this length is treated as incomplete.
    /// </summary>
    public int MaxMissingRanges { get; init; } = 16;

    /// <summary>
    /// The number of messages in a frame. At least 1. It must be the same on every node, because a receiver refuses a
    /// frame with more.
    /// </summary>
    public int FrameMessages { get; init; } = 128;

    /// <summary>The initial number of bytes in a frame. A larger message gets a frame of its own.</summary>
    public int FrameBytes { get; init; } = 32 * 1024;

    /// <summary>
    /// The number of bytes up to which a frame grows, by the same factor as the window. A fast link then needs fewer
    /// frames and acknowledgements. Frames do not grow if this is not above <see cref="FrameBytes"/>.
    /// </summary>
    public int FrameMaxBytes { get; init; }

    /// <summary>
    /// The time within which a receiver acknowledges a message: <see cref="AckDelay"/>, or a quarter of
    /// <see cref="MinTimeout"/> if that is shorter. The receiver does not know the sender's timeout, only its minimum.
    /// </summary>
    public TimeSpan AckWithin => AckDelay < MinTimeout / 4 ? AckDelay : MinTimeout / 4;

    /// <summary>Whether the peer speaks wire version 4, in which each class is an ordered stream.</summary>
    internal bool IsOrdered { get; init; }

    /// <summary>Whether a stream's message limit grows in proportion to its window in bytes.</summary>
    internal bool WindowMessagesGrow { get; init; }

    /// <summary>The size up to which the chunks of a large message grow with the window.</summary>
    internal int ChunkMaxBytes { get; init; } = 32 * 1024;

    /// <summary>The largest message that a peer without streams can receive.</summary>
    internal int UnorderedMaxBytes { get; init; } = int.MaxValue;

    /// <summary>How long a marker may stay unacknowledged while new messages of the peer keep arriving.</summary>
    internal TimeSpan MaxWaitBehindData { get; init; }

    // Acknowledgements may delay at most a quarter of the messages or bytes that fill the window.
    internal int AckAfterMessages => Math.Max(1, Math.Min(WindowMessages / 4, AckEvery));

    internal int AckAfterBytes => Math.Min(WindowBytes / 4, FrameBytes);

    /// <summary>
    /// The largest distance between two sequence numbers that either side can store: twice
    /// <see cref="WindowMessages"/>.
    /// </summary>
    public int Span => 2 * WindowMessages;

    /// <summary>
    /// Returns how long to wait for the acknowledgement of a marker: the adaptive timeout, within
    /// <see cref="MinTimeout"/> and <see cref="MaxTimeout"/>.
    /// </summary>
    /// <param name="adaptive">The peer's adaptive timeout.</param>
    public TimeSpan TimeoutFor(TimeSpan adaptive) =>
        adaptive < MinTimeout ? MinTimeout : adaptive > MaxTimeout ? MaxTimeout : adaptive;

    /// <summary>Returns the interval between markers while anything is unacknowledged.</summary>
    /// <remarks>
    /// <see cref="MarkersPerTimeout"/> markers are sent within four fifths of a timeout. The last fifth is reserve for
    /// late timers, so that a silent peer is detected within two timeouts. The interval is at most
    /// <see cref="KeepAlive"/>. Longer intervals would give few samples, so the timeout would stay high long after the
    /// peer has become fast again.
    /// </remarks>
    /// <param name="timeout">The timeout in force.</param>
    public TimeSpan MarkerInterval(TimeSpan timeout)
    {
        var interval = timeout * MarkedShare / MarkersPerTimeout;
        return interval < KeepAlive ? interval : KeepAlive;
    }

    /// <summary>Returns the frame size limit for a given window size, in bytes.</summary>
    internal int FrameBytesFor(int windowBytes) => (int)Math.Max(
        FrameBytes, Math.Min(FrameMaxBytes, (long)FrameBytes * windowBytes / Math.Max(1, WindowBytes)));

    /// <summary>Returns how many frames that leave together share an ack: half a window on a fast link.</summary>
    internal int FramesPerAck(int windowMessages, int windowBytes)
    {
        // On a long link, a window has hundreds of frames. Rare acknowledgements would make it send in bursts.
        const int Max = 5;
        var frame = FrameBytesFor(windowBytes);
        return frame > FrameBytes
            ? Math.Clamp(Math.Min(windowBytes / frame, windowMessages / FrameMessages) / 2, 1, Max)
            : 1;
    }

    // Allows for rounding: a product of doubles may be slightly less than the exact integer.
    internal bool IsLoss(long missing, long sent) => missing > MaxLoss * sent + 1e-9;
}
