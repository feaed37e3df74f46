using System.ComponentModel;

namespace CretoAkka.Core.Sessions;

/// <summary>
/// The sending side of a session: it numbers messages, limits how many are unacknowledged, and detects whether the peer
/// receives them. The other side is <see cref="SessionReceiver"/>.
/// </summary>
/// <remarks>
/// <para>
/// A frame contains <see cref="Lowest"/>, then messages, then sometimes a marker. The receiver must handle them in this
/// order.
/// </para>
/// <para>
/// A marker is a request for an acknowledgement. Only markers succeed or fail. A marker succeeds if it is acknowledged
/// before its deadline, and if no more than <see cref="SessionPolicy.MaxLoss"/> of the messages sent since the last
/// marker are missing. A message is missing if a later marker arrived and the message did not. It counts only for that
/// marker, so a thousand messages that are lost together are one failure.
/// </para>
/// <para>
/// Acknowledgements come from the network and may be malicious. So none of them causes an exception, and none costs
/// more than the outstanding numbers. Mutable and not thread-safe.
/// </para>
/// </remarks>
/// <typeparam name="TItem">The type of the messages.</typeparam>
/// <example>
/// <code>
/// var sender = new SessionSender&lt;string>(SessionPolicy.Default, nonce: 42);
/// var receiver = new SessionReceiver(SessionPolicy.Default, nonce: 42, incarnation: 1);
/// receiver.Accept(sender.Add("vote", bytes: 4), bytes: 4, now: TimeSpan.Zero);
/// var result = sender.Take(receiver.TakeAck(), now: TimeSpan.Zero);
/// Console.WriteLine(result.Delivered.Count); // 1
/// </code>
/// </example>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class SessionSender<TItem>
{
    private SessionPolicy _policy;
    private readonly ulong _nonce;
    private readonly SendWindow<TItem> _window;
    private AdaptiveWindow _size;

    /// <summary>Creates a session in which nothing was sent.</summary>
    /// <param name="policy">The settings of the session.</param>
    /// <param name="nonce">
    /// A secret number that only the two sides know. Acknowledgements with another one are ignored.
    /// </param>
    /// <param name="incarnation">
    /// Identifies the receiver's process; null to take it from the first acknowledgement.
    /// </param>
    public SessionSender(SessionPolicy policy, ulong nonce, long? incarnation = null)
    {
        (_policy, _nonce, Incarnation) = (policy, nonce, incarnation);
        _window = new SendWindow<TItem>(policy.Span);
    }

    /// <summary>Applies new settings. Markers that are already sent keep their deadlines.</summary>
    /// <param name="policy">The new settings.</param>
    /// <exception cref="ArgumentException">
    /// <see cref="SessionPolicy.WindowMessages"/> differs. That requires a new session.
    /// </exception>
    public void Follow(SessionPolicy policy)
    {
        if (policy.Span != _policy.Span)
            throw new ArgumentException("The window of a session cannot change.", nameof(policy));
        _policy = policy;
    }

    /// <summary>The markers of the session.</summary>
    internal MarkerSchedule Schedule { get; } = new();

    /// <summary>Identifies the receiver's process; null if it is not known yet.</summary>
    public long? Incarnation { get; private set; }

    /// <summary>The number of messages that are neither acknowledged nor given up.</summary>
    public int OutstandingMessages => _window.Count;

    /// <summary>The number of bytes in these messages.</summary>
    public int OutstandingBytes => _window.Bytes;

    /// <summary>The number of further messages for which the window has room.</summary>
    public int RoomMessages => _policy.WindowMessages - _window.Count;

    /// <summary>
    /// The number of further bytes for which the window has room. Negative while a message that is larger than the
    /// window is outstanding, or after the window has shrunk.
    /// </summary>
    public int RoomBytes => WindowBytes - _window.Bytes;

    /// <summary>The number of bytes that may be unacknowledged now.</summary>
    internal int WindowBytes => _size.Bytes(_policy);

    /// <summary>The number of bytes that a frame may have now.</summary>
    internal int FrameBytes => _policy.FrameBytesFor(WindowBytes);

    /// <summary>
    /// The lowest outstanding sequence number, or the next number if nothing is outstanding. Every frame must contain
    /// it.
    /// </summary>
    public long Lowest => _window.Lowest;

    /// <summary>The highest sequence number that was sent; 0 if nothing was sent.</summary>
    public long Highest => _window.Last;

    /// <summary>The number of markers that are not acknowledged and whose deadline has not passed.</summary>
    public int Markers => Schedule.Log.Waiting;

    /// <summary>The earliest deadline of a marker; null if none is waiting.</summary>
    public TimeSpan? NextDeadline => Schedule.Log.NextDeadline;

    /// <summary>
    /// Returns whether a message may be sent now. A message that is larger than the window may be sent when nothing
    /// else is outstanding.
    /// </summary>
    /// <param name="bytes">The size of the message.</param>
    public bool HasRoom(int bytes) =>
        _window.Count < _policy.WindowMessages
        && _window.HasNumber
        && (_window.Count == 0 || bytes <= WindowBytes - _window.Bytes);

    /// <summary>Records that a message is sent.</summary>
    /// <param name="item">The message.</param>
    /// <param name="bytes">The size of the message. At least 0.</param>
    /// <param name="counts">
    /// Whether the loss of the message counts against the session. Use false for bulk messages.
    /// </param>
    /// <returns>The sequence number of the message.</returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="bytes"/> is negative.</exception>
    /// <exception cref="InvalidOperationException">The window is full. Check <see cref="HasRoom"/> before.</exception>
    public long Add(TItem item, int bytes, bool counts = true)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(bytes);
        if (!HasRoom(bytes))
            throw new InvalidOperationException("the session's window is full");
        if (counts)
            Schedule.CountSend();
        return _window.Add(item, bytes, counts, Schedule.Log.Last + 1);
    }

    /// <summary>
    /// Returns the time at which the next marker must leave. The first one is due at once, so the time is zero.
    /// </summary>
    /// <param name="timeout">The timeout in force, see <see cref="SessionPolicy.TimeoutFor"/>.</param>
    public TimeSpan MarkerDueAt(TimeSpan timeout) => Schedule.DueAt(_policy, timeout, _window.Count > 0);

    /// <summary>Records that a marker is sent. It covers all messages that were sent since the last marker.</summary>
    /// <param name="now">The current monotonic time.</param>
    /// <param name="timeout">How long to wait for the acknowledgement.</param>
    /// <returns>The number of the marker.</returns>
    public long Mark(TimeSpan now, TimeSpan timeout)
    {
        var number = Schedule.Mark(_policy, timeout, _window.Count > 0, _window.Last, now);
        _window.Trim(); // Only with a marker, because a busy window is often empty for a moment.
        _size.Marked(number, _window.Bytes, _policy);
        return number;
    }

    /// <summary>Returns the markers whose deadline has passed. Each is returned once.</summary>
    /// <param name="now">The current monotonic time.</param>
    public IReadOnlyList<ExpiredMarker> Expire(TimeSpan now) => Schedule.Log.Expire(now);

    /// <summary>
    /// Removes all markers without an outcome. Call it after this process was paused, because missed deadlines then say
    /// nothing about the peer. The next marker detects lost messages instead.
    /// </summary>
    /// <returns>The markers whose deadline had not passed.</returns>
    public IReadOnlyList<long> VoidMarkers() => Schedule.Log.Void();

    /// <summary>Applies an acknowledgement.</summary>
    /// <param name="acknowledgement">The acknowledgement. It is untrusted, so its content is validated.</param>
    /// <param name="now">The current monotonic time.</param>
    /// <returns>What the acknowledgement changed.</returns>
    public AckResult<TItem> Take(in Acknowledgement acknowledgement, TimeSpan now)
    {
        var expired = Schedule.Log.Expire(now);
        var verdict = Judge(acknowledgement);
        if (verdict != AckVerdict.Accepted)
            return new AckResult<TItem>(verdict, [], [], [], [], expired);

        Incarnation = acknowledgement.Incarnation;
        var settling = new Settlement<TItem>(_policy, _window, Schedule.Log, acknowledgement);
        var outstanding = _window.Bytes;
        settling.Run();
        var result = settling.Result(now, expired);
        if (result.Settled is [.., var latest])
            _size.Measured(latest);
        _size.Acknowledged(outstanding - _window.Bytes, now);
        return result;
    }

    /// <summary>Records that a lost message is sent again, with the same number.</summary>
    /// <param name="number">The sequence number of the message, see <see cref="LostMessage{TItem}.Number"/>.</param>
    /// <returns>False if the message has arrived meanwhile or was given up. Do not send it then.</returns>
    public bool Resend(long number)
    {
        if (!_window.Contains(number) || !_window[number].IsLost)
            return false;

        ref var slot = ref _window[number];
        slot.IsLost = false;
        slot.Retries++;
        slot.JudgedBy = Schedule.Log.Last + 1;
        if (slot.Counts)
            Schedule.CountSend();
        return true;
    }

    /// <summary>
    /// Stops waiting for the acknowledgement of a message. The receiver learns this from <see cref="Lowest"/>.
    /// </summary>
    /// <param name="number">The sequence number of the message.</param>
    /// <returns>False if the message was not outstanding.</returns>
    public bool GiveUp(long number)
    {
        if (!_window.Contains(number))
            return false;
        _window.Remove(number);
        return true;
    }

    /// <summary>Gives up all outstanding messages, so that you can send them in another session.</summary>
    /// <returns>The messages, ordered by number.</returns>
    public IReadOnlyList<TItem> Drain()
    {
        var items = new List<TItem>(_window.Count);
        while (_window.Count > 0)
            items.Add(_window.Remove(_window.Lowest));
        return items;
    }

    private AckVerdict Judge(in Acknowledgement acknowledgement)
    {
        if (acknowledgement.Nonce != _nonce)
            return AckVerdict.WrongNonce;
        if (Incarnation is { } known && acknowledgement.Incarnation != known)
            return AckVerdict.OtherIncarnation;
        if (acknowledgement.Highest > _window.Last || acknowledgement.Marker > Schedule.Log.Last)
            return AckVerdict.BeyondSent;
        return acknowledgement.IsWellFormed(_policy) ? AckVerdict.Accepted : AckVerdict.Malformed;
    }
}

/// <summary>How a sender judges an acknowledgement.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum AckVerdict
{
    /// <summary>It is valid and was applied.</summary>
    Accepted,

    /// <summary>It belongs to another session, or is forged. Ignore and count it.</summary>
    WrongNonce,

    /// <summary>
    /// It comes from another process of the peer. Return the outstanding messages to the queue and begin a new session.
    /// </summary>
    OtherIncarnation,

    /// <summary>It acknowledges something that was never sent. Count a failure and begin a new session.</summary>
    BeyondSent,

    /// <summary>Its content is contradictory. Count a failure and begin a new session.</summary>
    Malformed,
}

/// <summary>How a marker ended.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum MarkerOutcome
{
    /// <summary>A success: it was acknowledged in time, and enough of the messages before it had arrived.</summary>
    Success,

    /// <summary>
    /// A failure: it was acknowledged in time, but too many of the messages sent since the last marker were missing.
    /// </summary>
    Loss,

    /// <summary>
    /// It was acknowledged after its deadline. Its failure was already returned as an <see cref="ExpiredMarker"/>, so
    /// do not count it again.
    /// </summary>
    Late,
}

/// <summary>A marker that was acknowledged.</summary>
/// <param name="Number">The number of the marker.</param>
/// <param name="Outcome">How it ended.</param>
/// <param name="Latency">
/// The time from sending to acknowledgement, even if it was late. Null if the acknowledgement was for a later marker
/// and only covers this one, so that there is nothing to measure.
/// </param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct SettledMarker(long Number, MarkerOutcome Outcome, TimeSpan? Latency);

/// <summary>A marker that was not acknowledged before its deadline. This is a failure.</summary>
/// <param name="Number">The number of the marker.</param>
/// <param name="SentAt">When it was sent.</param>
/// <param name="Deadline">When it failed.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct ExpiredMarker(long Number, TimeSpan SentAt, TimeSpan Deadline);

/// <summary>A message that did not arrive when it was last sent.</summary>
/// <param name="Number">
/// The sequence number of the message. Resend it with the same number, so that the receiver can detect a duplicate.
/// </param>
/// <param name="Item">The message.</param>
/// <param name="Retries">How often it was sent again before.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct LostMessage<TItem>(long Number, TItem Item, int Retries);

/// <summary>
/// What an acknowledgement changed. All lists are ordered by number, and each message or marker is reported only once.
/// </summary>
/// <param name="Verdict">
/// How the acknowledgement was judged. Unless this is <see cref="AckVerdict.Accepted"/>, only
/// <paramref name="Expired"/> can have content.
/// </param>
/// <param name="Delivered">The messages that were delivered to their target.</param>
/// <param name="Undeliverable">The messages that arrived but had no target.</param>
/// <param name="Lost">
/// The messages that did not arrive, although a marker that was sent after them did. They stay outstanding until you
/// send them again or give them up.
/// </param>
/// <param name="Settled">The markers that were acknowledged.</param>
/// <param name="Expired">The markers whose deadline had passed before the acknowledgement arrived.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record AckResult<TItem>(
    AckVerdict Verdict,
    IReadOnlyList<TItem> Delivered,
    IReadOnlyList<TItem> Undeliverable,
    IReadOnlyList<LostMessage<TItem>> Lost,
    IReadOnlyList<SettledMarker> Settled,
    IReadOnlyList<ExpiredMarker> Expired)
{
    /// <summary>The undeliverable messages that the peer could not read, in the same order.</summary>
    public IReadOnlyList<TItem> Unreadable { get; init; } = Array.Empty<TItem>();
}
