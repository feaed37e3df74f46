namespace CretoAkka.Testing;

/// <summary>
/// A fake remote peer for tests of <see cref="PeerCircuits"/>.<c>ExecuteAsync</c>. The test sets whether the peer
/// answers, delays, fails or hangs. By default the peer answers immediately. Thread-safe.
/// </summary>
/// <param name="time">
/// The clock for delayed answers, usually <see cref="VirtualCircuits.Time"/>. Null uses the system clock.
/// </param>
public sealed class ScriptedPeer(TimeProvider? time = null)
{
    private readonly Lock _lock = new();
    private Func<CancellationToken, Task> _usual = static _ => Task.CompletedTask;
    private Func<CancellationToken, Task>? _cue;
    private int _left;
    private int _calls;

    /// <summary>The number of calls so far.</summary>
    public int Calls => Volatile.Read(ref _calls);

    /// <summary>Makes every call from now on succeed after a delay. By default there is no delay.</summary>
    public void Answer(TimeSpan after = default) => Always(after == TimeSpan.Zero
        ? static _ => Task.CompletedTask
        : ct => Task.Delay(after, time ?? TimeProvider.System, ct));

    /// <summary>Makes every call from now on fail with an exception.</summary>
    public void Fail(Exception exception) => Always(_ => Task.FromException(exception));

    /// <summary>Makes the next calls fail with an exception. Later calls behave as before.</summary>
    /// <param name="exception">The exception with which the calls fail.</param>
    /// <param name="times">How many calls fail.</param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="times"/> is less than 1.</exception>
    public void Fail(Exception exception, int times) => Next(_ => Task.FromException(exception), times);

    /// <summary>Makes every call from now on hang until its token is cancelled.</summary>
    public void Hang() => Always(UntilCancelled);

    /// <summary>Makes the next calls hang until their tokens are cancelled. Later calls behave as before.</summary>
    /// <param name="times">How many calls hang.</param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="times"/> is less than 1.</exception>
    public void Hang(int times) => Next(UntilCancelled, times);

    /// <summary>Calls the peer. Use it as the operation that the circuit protects.</summary>
    /// <param name="answer">The value to return if the peer answers.</param>
    /// <param name="cancellationToken">The token of the operation. It ends a delay or a hang.</param>
    public async ValueTask<T> CallAsync<T>(T answer, CancellationToken cancellationToken = default)
    {
        Interlocked.Increment(ref _calls);
        await Act()(cancellationToken).ConfigureAwait(false);
        return answer;
    }

    private static Task UntilCancelled(CancellationToken token) => Task.Delay(Timeout.InfiniteTimeSpan, token);

    private void Always(Func<CancellationToken, Task> act)
    {
        lock (_lock)
        {
            _usual = act;
            _cue = null;
        }
    }

    private void Next(Func<CancellationToken, Task> act, int times)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(times, 1);
        lock (_lock)
        {
            _cue = act;
            _left = times;
        }
    }

    private Func<CancellationToken, Task> Act()
    {
        lock (_lock)
        {
            if (_cue is not { } cue)
                return _usual;
            if (--_left == 0)
                _cue = null;
            return cue;
        }
    }
}
