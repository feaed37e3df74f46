using System.ComponentModel;

namespace CretoAkka.Core.Sessions;

/// <summary>
/// The sending side of a session: it numbers messages, limits how many are unacknowledged, and detects whether the peer
/// receives them. The other side is <see cref="SessionReceiver"/>.
/// </summary>
/// <remarks>
/// <para>
/// A frame contains <see cref="Lowest"/>, then messages, then an optional marker. The receiver must handle them in this
/// order.
/// </para>
/// <para>
/// A marker is a request for an acknowledgement. Only markers count as successes or failures. A marker succeeds if it
/// is acknowledged before its deadline, and if no more than <see cref="SessionPolicy.MaxLoss"/> of the messages sent
/// since the previous marker are missing. A message is missing if a later marker arrived and the message did not. A
/// missing message counts only against the first marker after it, so a thousand messages that are lost together are one
/// failure.
/// </para>
/// <para>
/// Acknowledgements come from the network and may be malicious. Therefore no acknowledgement can cause an exception,
/// and the cost of handling one is bounded by the outstanding sequence numbers. Mutable and not thread-safe.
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
    /// A secret number that only the two sides know. Acknowledgements with a different nonce are ignored.
    /// </param>
    /// <param name="incarnation">
    /// Identifies the receiver's process. If null, the value is taken from the first acknowledgement.
    /// </param>
    public SessionSender(SessionPolicy policy, ulong nonce, long? incarnation = null)
    {
        (_policy, _nonce, Incarnation) = (policy, nonce, incarnation);
        _window = new SendWindow<TItem>(policy.Span);
    }

    /// <summary>Applies new settings. Markers that are already sent keep their deadlines.</summary>
    /// <param name="policy">The new settings.</param>
    /// <exception cref="ArgumentException">
    /// The new settings change <see cref="SessionPolicy.WindowMessages"/>, which requires a new session.
    /// </exception>
    public void Follow(SessionPolicy policy)
    {
        if (policy.Span != _policy.Span)
            throw new ArgumentException("The window of a session cannot change.", nameof(policy));
        _policy = policy;
    }

    /// <summary>The markers of the session.</summary>
    internal MarkerSchedule Schedule { get; } = new();

    /// <summary>Identifies the receiver's process. Null if it is not known yet.</summary>
    public long? Incarnation { get; private set; }

    /// <summary>The number of messages that are neither acknowledged nor given up.</summary>
    public int OutstandingMessages => _window.Count;

    /// <summary>The total size of the outstanding messages in bytes.</summary>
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

    /// <summary>The current size limit of a frame in bytes. It grows with the window.</summary>
    internal int FrameBytes => _policy.FrameBytesFor(WindowBytes);

    /// <summary>
    /// The lowest outstanding sequence number, or the next number if nothing is outstanding. Every frame must carry
    /// this value.
    /// </summary>
    public long Lowest => _window.Lowest;

    /// <summary>The highest sequence number that was sent, or 0 if nothing was sent.</summary>
    public long Highest => _window.Last;

    /// <summary>The number of markers that are not acknowledged and whose deadline has not passed.</summary>
    public int Markers => Schedule.Pending.Waiting;

    /// <summary>The earliest deadline of a marker, or null if no marker is waiting.</summary>
    public TimeSpan? NextDeadline => Schedule.Pending.NextDeadline;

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
    /// Whether losing the message counts toward a marker's loss rate. Use false for bulk messages.
    /// </param>
    /// <returns>The sequence number of the message.</returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="bytes"/> is negative.</exception>
    /// <exception cref="InvalidOperationException">The window is full. Check <see cref="HasRoom"/> first.</exception>
    public long Add(TItem item, int bytes, bool counts = true)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(bytes);
        if (!HasRoom(bytes))
            throw new InvalidOperationException("the session's window is full");
        if (counts)
            Schedule.CountSend();
        return _window.Add(item, bytes, counts, Schedule.Pending.Last + 1);
    }

    /// <summary>
    /// Returns when the next marker must be sent. Returns zero for the first marker, which is due at once.
    /// </summary>
    /// <param name="timeout">
    /// How long the peer may currently take to acknowledge a marker, see <see cref="SessionPolicy.TimeoutFor"/>.
    /// </param>
    public TimeSpan MarkerDueAt(TimeSpan timeout) => Schedule.DueAt(_policy, timeout, _window.Count > 0);

    /// <summary>Records that a marker is sent. It covers all messages that were sent since the last marker.</summary>
    /// <param name="now">The current monotonic time.</param>
    /// <param name="timeout">How long to wait for the acknowledgement.</param>
    /// <returns>The number of the marker.</returns>
    public long Mark(TimeSpan now, TimeSpan timeout)
    {
        var number = Schedule.Mark(_policy, timeout, _window.Count > 0, _window.Last, now);
        _window.Trim(); // Not on every ack: a busy window is often briefly empty, and would reallocate its ring.
        _size.Marked(number, _window.Bytes, _policy);
        return number;
    }

    /// <summary>Returns the markers whose deadline has passed. Each marker is returned only once.</summary>
    /// <param name="now">The current monotonic time.</param>
    public IReadOnlyList<ExpiredMarker> Expire(TimeSpan now) => Schedule.Pending.Expire(now);

    /// <summary>
    /// Cancels all markers, so that they count as neither success nor failure. Call this method after this process was
    /// paused, because missed deadlines then say nothing about the peer. The next marker still detects any lost
    /// messages.
    /// </summary>
    /// <returns>The markers whose deadline had not passed.</returns>
    public IReadOnlyList<long> VoidMarkers() => Schedule.Pending.Void();

    /// <summary>Applies an acknowledgement.</summary>
    /// <param name="acknowledgement">The acknowledgement. It is untrusted, so its content is validated.</param>
    /// <param name="now">The current monotonic time.</param>
    /// <returns>What the acknowledgement changed.</returns>
    public AckResult<TItem> Take(in Acknowledgement acknowledgement, TimeSpan now)
    {
        var expired = Schedule.Pending.Expire(now);
        var verdict = Validate(acknowledgement);
        if (verdict != AckVerdict.Accepted)
            return new AckResult<TItem>(verdict, [], [], [], [], expired);

        Incarnation = acknowledgement.Incarnation;
        var settling = new Settlement<TItem>(_policy, _window, Schedule.Pending, acknowledgement);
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
    /// <returns>
    /// False if the message has since arrived or was given up. In that case, do not send the message.
    /// </returns>
    public bool Resend(long number)
    {
        if (!_window.Contains(number) || !_window[number].IsLost)
            return false;

        ref var slot = ref _window[number];
        slot.IsLost = false;
        slot.Retries++;
        slot.JudgedBy = Schedule.Pending.Last + 1;
        if (slot.Counts)
            Schedule.CountSend();
        return true;
    }

    /// <summary>
    /// Stops waiting for the acknowledgement of a message. The receiver learns of this from the <see cref="Lowest"/>
    /// value in the next frame.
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

    private AckVerdict Validate(in Acknowledgement acknowledgement)
    {
        if (acknowledgement.Nonce != _nonce)
            return AckVerdict.WrongNonce;
        if (Incarnation is { } known && acknowledgement.Incarnation != known)
            return AckVerdict.OtherIncarnation;
        if (acknowledgement.Highest > _window.Last || acknowledgement.Marker > Schedule.Pending.Last)
            return AckVerdict.BeyondSent;
        return acknowledgement.IsWellFormed(_policy) ? AckVerdict.Accepted : AckVerdict.Malformed;
    }
}

/// <summary>A message that did not arrive when it was last sent.</summary>
/// <param name="Number">
/// The sequence number of the message. Resend it with the same number, so that the receiver can detect a duplicate.
/// </param>
/// <param name="Item">The message.</param>
/// <param name="Retries">How often the message has already been sent again.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct LostMessage<TItem>(long Number, TItem Item, int Retries);

/// <summary>
/// What an acknowledgement changed. All lists are ordered by number, and each message or marker is reported only once.
/// </summary>
/// <param name="Verdict">
/// Whether the acknowledgement was accepted. If it was not, all lists except <paramref name="Expired"/> are empty.
/// </param>
/// <param name="Delivered">The messages that were delivered to their target.</param>
/// <param name="Undeliverable">The messages that arrived but had no target or could not be read.</param>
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
    /// <summary>The subset of <see cref="Undeliverable"/> that the peer could not read, in the same order.</summary>
    public IReadOnlyList<TItem> Unreadable { get; init; } = Array.Empty<TItem>();
}
