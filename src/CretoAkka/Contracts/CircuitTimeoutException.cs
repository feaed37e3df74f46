namespace CretoAkka;

/// <summary>
/// A call did not end before its deadline. The operation's token was cancelled, but the operation may still run.
/// </summary>
/// <param name="peer">The peer that was called.</param>
/// <param name="timeout">How long the call was allowed to take.</param>
public sealed class CircuitTimeoutException(PeerId peer, TimeSpan timeout) : TimeoutException(
    string.Create(System.Globalization.CultureInfo.InvariantCulture, $"Peer '{peer}' did not answer within {timeout}."))
{
    /// <summary>The peer that was called.</summary>
    public PeerId Peer { get; } = peer;

    /// <summary>How long the call was allowed to take.</summary>
    public TimeSpan Timeout { get; } = timeout;

    /// <inheritdoc/>
    public override string Message => Setting is null ? base.Message : $"{base.Message} That time is set by {Setting}.";

    /// <summary>The setting that has decided the timeout.</summary>
    internal string? Setting { get; init; }
}
