namespace CretoAkka.Delivery.Tests.Raft;

/// <summary>A duration that was measured during a change.</summary>
/// <param name="Name">The change, and what was measured.</param>
/// <param name="Allowance">How much longer it may take with circuits than with bare Tells.</param>
/// <param name="DependsOnTimer">Whether a random election timer decides, so that only medians can be compared.</param>
internal sealed record Timing(string Name, TimeSpan Duration, TimeSpan Allowance, bool DependsOnTimer)
{
    /// <summary>The virtual time at which the measurement ended, to find a failure in its run.</summary>
    public TimeSpan At { get; init; }

    public static Timing OfCatchUp(string change, TimeSpan duration, bool dependsOnTimer) =>
        new($"{change}, catching up", duration, Seconds(1), dependsOnTimer);

    public static Timing OfPause(string change, TimeSpan duration, bool dependsOnTimer) =>
        new($"{change}, the pause of writes", duration, Seconds(0.3), dependsOnTimer);
}
