namespace CretoAkka;

/// <summary>
/// A caller that waits for room in a peer's queue. Either the circuit claims the request and queues the message, or
/// the caller gives up first and the message is never sent. Thread-safe.
/// </summary>
/// <param name="peer">The peer that the message is for.</param>
/// <param name="whenOver">Called once, when the request is claimed or has failed.</param>
internal sealed class SendRequest(PeerId peer, Action whenOver)
{
    private readonly TaskCompletionSource _result = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _isOver;

    public Task Task => _result.Task;

    /// <summary>Whether the request no longer waits.</summary>
    public bool IsOver => Volatile.Read(ref _isOver);

    /// <summary>
    /// Claims the request, unless it is already over. After a successful claim, you must call <see cref="Complete"/>.
    /// </summary>
    public bool TryClaim()
    {
        if (Interlocked.Exchange(ref _isOver, true))
            return false;
        whenOver();
        return true;
    }

    /// <summary>Tells the waiting sender that the message is queued, or why it was refused.</summary>
    public void Complete(string? refusal)
    {
        if (refusal is null)
            _result.TrySetResult();
        else
            _result.TrySetException(new MessageRefusedException(peer, refusal));
    }

    public void Refuse(string reason) => Fail(new MessageRefusedException(peer, reason));

    public void Fail(Exception error)
    {
        if (TryClaim())
            _result.SetException(error);
    }

    public void Cancel(CancellationToken token)
    {
        if (TryClaim())
            _result.SetCanceled(token);
    }
}
