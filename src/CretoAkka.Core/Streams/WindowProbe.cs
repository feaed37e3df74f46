using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Streams;

/// <summary>
/// Decides when one message may pass a window that is full of unconfirmed deliveries, like TCP's zero-window probe. Not
/// thread-safe.
/// </summary>
/// <remarks>
/// The target may have lost those deliveries, for example with the mailbox of a child that its supervisor has replaced.
/// Only the confirmation of a later message shows that. The wait doubles with each probe until the window has room
/// again, so a slow or stuck target gets only a few more messages.
/// </remarks>
internal struct WindowProbe
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);

    private TimeSpan _wait;

    /// <summary>Whether the next message may pass.</summary>
    public bool IsAllowed { readonly get; private set; }

    /// <summary>When a probe will be allowed. Null if the stream is not stalled, or a probe is allowed now.</summary>
    public TimeSpan? DueAt { readonly get; private set; }

    public void Update(bool isStalled, SessionPolicy policy, TimeSpan now)
    {
        // Half a timeout leaves the target time to confirm the first probe before a marker fails.
        var wait = Times.Max(_wait, policy.MinTimeout / 2);
        DueAt = isStalled ? DueAt ?? now + wait : null;
        if (DueAt <= now)
        {
            IsAllowed = true;
            DueAt = null;
            _wait = Times.Min(2 * wait, MaxWait);
        }
    }

    /// <summary>Records that a delivery has ended, so that the wait begins again.</summary>
    public void OnProgress() => (IsAllowed, DueAt) = (false, null);

    /// <summary>Records that a new message is sent.</summary>
    public void OnSent()
    {
        if (!IsAllowed)
            _wait = TimeSpan.Zero;
        IsAllowed = false;
        DueAt = null;
    }
}
