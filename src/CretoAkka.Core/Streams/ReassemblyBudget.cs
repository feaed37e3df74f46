namespace CretoAkka.Core.Streams;

/// <summary>
/// Reassembles large messages from their chunks, and limits the total memory of incomplete messages across all peers.
/// Thread-safe.
/// </summary>
/// <remarks>
/// <para>
/// A message reserves its whole size when its first chunk arrives, so every message that has begun has room to
/// complete. Memory is allocated only as data arrives.
/// </para>
/// <para>
/// If there is no room, the sender keeps the message and tries again. Senders get room in the order in which they first
/// asked. While a sender is waiting, a reservation is revoked if its message has not grown by a MiB within the timeout,
/// or is older than eight timeouts, which by default is before the waiting message expires. A peer that never completes
/// its messages can therefore delay the large messages of other peers, but not block them. The sender of a revoked
/// message starts it again. A session that another process has displaced loses its reservation sooner if it is silent.
/// </para>
/// </remarks>
/// <param name="maxBytes">The most bytes that all incomplete messages together may reserve.</param>
/// <param name="timeout">
/// How long an incomplete message may take for a MiB before a waiting message can take its memory.
/// </param>
internal sealed class ReassemblyBudget(long maxBytes, TimeSpan timeout)
{
    /// <summary>
    /// Messages up to this size need no reservation, because a single Akka.Remote frame could already use this much
    /// memory.
    /// </summary>
    public const int FreeBytes = 128 * 1024;

    private const int Growth = 4;
    private const int MaxTimeouts = 8;
    private const int ProgressBytes = 1024 * 1024;

    // A message that starts again gives the others this many times as long. Otherwise slow senders would take the
    // memory from each other in turn, and none would finish.
    private const int RestartBackoff = 4;

    // A waiting sender tries again after each marker. If it is silent for this long, it loses its position in the list.
    private static readonly TimeSpan MaxSilence = TimeSpan.FromSeconds(10);

    // A sender waits this long before it takes memory from others. After an outage of this node all messages look
    // stalled, and their senders need a moment to go on.
    private static readonly TimeSpan MinWait = TimeSpan.FromSeconds(5);

    // A displaced session that is silent for this long probably belongs to a process that has ended.
    private static readonly TimeSpan MaxDisplacedSilence = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly List<Reassembly> _holders = [];
    private readonly List<(object Stream, int Bytes, TimeSpan AskedAt, TimeSpan Since)> _waiting = [];
    private long _reserved;

    /// <summary>Begins to reassemble a message. Returns null if there is no room for the message now.</summary>
    /// <param name="stream">
    /// Identifies the requesting stream, so that it keeps its position in the waiting list between attempts.
    /// </param>
    /// <param name="total">The size of the whole message in bytes. It must not exceed the size of the budget.</param>
    /// <param name="now">The current monotonic time.</param>
    /// <param name="isRestart">Whether the stream's last reservation was revoked.</param>
    public Reassembly? TryBegin(object stream, int total, TimeSpan now, bool isRestart = false)
    {
        if (total <= FreeBytes)
            return new(total, now);
        lock (_lock)
        {
            _waiting.RemoveAll(other => now - other.AskedAt > MaxSilence);
            var position = _waiting.FindIndex(other => other.Stream == stream);
            if (position < 0)
                _waiting.Add((stream, total, now, now));
            position = position < 0 ? _waiting.Count - 1 : position;
            var since = _waiting[position].Since;
            _waiting[position] = (stream, total, now, since);
            var needed = _waiting.Take(position + 1).Sum(other => (long)other.Bytes);
            var allowed = isRestart ? timeout * RestartBackoff : timeout;
            var hasWaited = now - since >= Times.Min(MinWait, timeout);
            bool IsRevocable(Reassembly holder) =>
                (!isRestart && IsAbandoned(holder, now)) || (hasWaited && IsOverdue(holder, allowed, now));
            while (_reserved + needed > maxBytes && _holders.Find(IsRevocable) is { } overdue)
                Release(overdue);
            if (_reserved + needed > maxBytes)
                return null;
            _waiting.RemoveAt(position);
            _holders.Add(new(total, now));
            _reserved += total;
            return _holders[^1];
        }
    }

    /// <summary>Removes a stream from the waiting list, because the stream has ended.</summary>
    public void StopWaiting(object stream)
    {
        lock (_lock)
            _waiting.RemoveAll(other => other.Stream == stream);
    }

    /// <summary>Appends the next chunk to a partly received message.</summary>
    /// <param name="message">The unfinished message.</param>
    /// <param name="chunk">The chunk's data. It must not be longer than the missing part of the message.</param>
    /// <param name="now">The current monotonic time.</param>
    /// <param name="whole">The message if this chunk completes it; otherwise null. It stays reserved.</param>
    /// <returns>
    /// False if the message was discarded, for example because its reserved memory went to a waiting message.
    /// </returns>
    public bool TryAppend(Reassembly message, ReadOnlySpan<byte> chunk, TimeSpan now, out byte[]? whole)
    {
        whole = null;
        if (message.Buffer is not { } before)
            return false;
        var (buffer, length) = (before, message.Length + chunk.Length);
        if (length > buffer.Length)
        {
            buffer = GC.AllocateUninitializedArray<byte>((int)Math.Min(message.Total, (long)length * Growth));
            before.AsSpan(0, message.Length).CopyTo(buffer);
            if (Interlocked.CompareExchange(ref message.Buffer, buffer, before) != before)
                return false;
        }
        chunk.CopyTo(buffer.AsSpan(message.Length));
        lock (_lock)
        {
            message.HeardAt = now;
            message.IsDisplaced = false;
            if (length / ProgressBytes > message.Length / ProgressBytes)
                message.GrewAt = now;
        }
        message.Length = length;
        whole = length < message.Total ? null : buffer;
        return true;
    }

    /// <summary>Frees the memory and the reservation of a message.</summary>
    public void Release(Reassembly message)
    {
        Volatile.Write(ref message.Buffer, null);
        if (message.Total <= FreeBytes)
            return;
        lock (_lock)
        {
            if (_holders.Remove(message))
                _reserved -= message.Total;
        }
    }

    /// <summary>Records that another process has displaced the session of a message, until its next chunk.</summary>
    public void OnDisplaced(Reassembly message)
    {
        lock (_lock)
            message.IsDisplaced = true;
    }

    private static bool IsAbandoned(Reassembly message, TimeSpan now) =>
        message.IsDisplaced && now - message.HeardAt >= MaxDisplacedSilence;

    private bool IsOverdue(Reassembly message, TimeSpan allowed, TimeSpan now) => now - message.HeardAt >= timeout
        || now - message.GrewAt >= allowed
        || now - message.BeganAt >= allowed * MaxTimeouts;
}

/// <summary>A partly received message. Only its <see cref="ReassemblyBudget"/> may change it.</summary>
internal sealed class Reassembly(int total, TimeSpan beganAt)
{
    // Null once the message has been released. Another thread may release the message at any time by revoking its
    // reservation.
    internal byte[]? Buffer = [];

    public int Total => total;

    public TimeSpan BeganAt { get; } = beganAt;

    /// <summary>When the message began, or last completed a MiB.</summary>
    public TimeSpan GrewAt { get; set; } = beganAt;

    /// <summary>When the latest chunk arrived.</summary>
    public TimeSpan HeardAt { get; set; } = beganAt;

    /// <summary>Whether another process has displaced the message's session since the latest chunk.</summary>
    public bool IsDisplaced { get; set; }

    /// <summary>The number of bytes that have arrived.</summary>
    public int Length { get; set; }
}
