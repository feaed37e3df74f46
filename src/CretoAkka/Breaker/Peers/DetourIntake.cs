namespace CretoAkka.Peers;

/// <summary>Limits what each carrier has waiting in the mailbox of one peer's circuit. Thread-safe.</summary>
/// <remarks>
/// A faulty carrier can send any number of messages in the peer's name. Without a limit, the peer's real messages would
/// wait behind them.
/// </remarks>
internal sealed class DetourIntake
{
    private const int MaxBytes = 1024 * 1024;

    private readonly Dictionary<PeerId, int> _waiting = [];

    /// <summary>Counts a message that is about to enter the mailbox. Returns false if it must be dropped.</summary>
    public bool TryAdd(PeerId carrier, int bytes)
    {
        lock (_waiting)
        {
            var sum = _waiting.GetValueOrDefault(carrier) + bytes;
            if (sum <= MaxBytes)
                _waiting[carrier] = sum;
            return sum <= MaxBytes;
        }
    }

    /// <summary>Records that a message has left the mailbox.</summary>
    public void Remove(PeerId carrier, int bytes)
    {
        lock (_waiting)
        {
            if (_waiting.Remove(carrier, out var sum) && sum > bytes)
                _waiting[carrier] = sum - bytes;
        }
    }

    /// <summary>Records that the mailbox was lost with its actor.</summary>
    public void Clear()
    {
        lock (_waiting)
            _waiting.Clear();
    }
}
