using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace CretoAkka.Rivals;

/// <summary>
/// The leader's side of one run. The reply that completes a majority of the nodes begins the next round. The run ends
/// when its time is up and every follower has replied to every round. Thread-safe.
/// </summary>
internal sealed class Rounds(Run run, int followers)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<long, int> _replies = [];
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly long _startedAt = Stopwatch.GetTimestamp();
    private Action<long> _send = null!;
    private long _last;

    public byte[] Entry { get; } = RandomNumberGenerator.GetBytes(run.Load.Bytes);

    public EntryLog Sent { get; } = new();

    public TimeSpan Elapsed => Stopwatch.GetElapsedTime(_startedAt);

    public Task Ended => _ended.Task;

    public int Followers => followers;

    /// <summary>Begins the first rounds.</summary>
    /// <param name="send">Sends the entry with an index to all followers.</param>
    public Task Start(Action<long> send)
    {
        _send = send;
        List<long> first;
        lock (_lock)
            first = [.. Enumerable.Range(0, run.Load.InFlight).Select(_ => Begin())];
        first.ForEach(send);
        return Ended;
    }

    public void OnReply(long index)
    {
        long? next = null;
        lock (_lock)
        {
            var count = ++CollectionsMarshal.GetValueRefOrAddDefault(_replies, index, out var isOwed);
            if (!isOwed)
                Fail(new InvalidDataException($"No follower owes a reply to round {index}."));
            if (count == (followers + 1) / 2 && Elapsed < run.Length)
                next = Begin();
            if (count == followers && _replies.Remove(index) && _replies.Count == 0)
                _ended.TrySetResult();
        }
        if (next is { } following)
            _send(following);
    }

    public void Fail(Exception failure) => _ended.TrySetException(failure);

    private long Begin()
    {
        _replies[++_last] = 0;
        Sent.Add(_last, Entry.Length);
        return _last;
    }
}
