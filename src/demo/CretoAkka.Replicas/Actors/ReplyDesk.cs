using System.Collections.Frozen;
using CretoAkka.Pbft.Messages;

namespace CretoAkka.Replicas.Actors;

/// <summary>
/// Holds a replica's replies for external clients to fetch. A client has one outstanding request, so only its latest
/// reply and its latest pending fetch are kept. Thread-safe.
/// </summary>
/// <param name="clients">The clients that may fetch replies.</param>
internal sealed class ReplyDesk(IEnumerable<string> clients)
{
    private readonly FrozenDictionary<string, Entry> _entries =
        clients.ToFrozenDictionary(client => client, _ => new Entry(), StringComparer.Ordinal);

    /// <summary>An instance without any clients.</summary>
    public static ReplyDesk Closed { get; } = new([]);

    /// <summary>Stores a reply of this replica.</summary>
    /// <returns>Whether the reply is for one of the external clients.</returns>
    public bool TryTake(SignedMessage message)
    {
        if (message.Message is not Reply reply || !_entries.TryGetValue(reply.Client, out var entry))
            return false;
        entry.Take(message, reply.Timestamp);
        return true;
    }

    /// <summary>Ends the wait for a reply, because a later request of the same client was executed.</summary>
    public void Overtake(string client, long timestamp)
    {
        if (_entries.TryGetValue(client, out var entry))
            entry.Overtake(timestamp);
    }

    /// <summary>
    /// Waits for the reply to a request. Returns null if a later request of the same client is awaited or was executed.
    /// </summary>
    /// <exception cref="KeyNotFoundException">The client is unknown.</exception>
    public Task<SignedMessage?> ReplyAsync(string client, long timestamp) => _entries[client].Ask(timestamp);

    /// <summary>Whether a client may fetch replies.</summary>
    public bool Knows(string client) => _entries.ContainsKey(client);

    private sealed class Entry
    {
        private readonly Lock _lock = new();
        private SignedMessage? _last;
        private TaskCompletionSource<SignedMessage?>? _waiting;
        private long _lastTimestamp = -1;
        private long _awaited = -1;

        public void Take(SignedMessage message, long timestamp)
        {
            lock (_lock)
            {
                if (timestamp < _lastTimestamp)
                    return;
                (_last, _lastTimestamp) = (message, timestamp);
                if (timestamp >= _awaited)
                    _waiting?.TrySetResult(timestamp == _awaited ? message : null);
            }
        }

        public void Overtake(long timestamp)
        {
            lock (_lock)
            {
                if (timestamp == _awaited)
                    _waiting?.TrySetResult(null);
            }
        }

        public Task<SignedMessage?> Ask(long timestamp)
        {
            lock (_lock)
            {
                if (timestamp <= _lastTimestamp)
                    return Task.FromResult(timestamp == _lastTimestamp ? _last : null);
                if (timestamp < _awaited)
                    return Task.FromResult<SignedMessage?>(null); // A late or duplicate request.
                if (timestamp != _awaited || _waiting is null)
                {
                    _waiting?.TrySetResult(null);
                    _waiting = new(TaskCreationOptions.RunContinuationsAsynchronously);
                    _awaited = timestamp;
                }
                return _waiting.Task;
            }
        }
    }
}
