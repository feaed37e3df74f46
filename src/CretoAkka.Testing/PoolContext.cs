namespace CretoAkka.Testing;

/// <summary>
/// Runs code on the test's thread as a pool thread would: without the synchronization context of the test framework,
/// and without sharing async-local values, such as the current trace, with the test.
/// </summary>
internal static class PoolContext
{
    private static readonly Lazy<ExecutionContext> Empty = new(CaptureEmpty);

    /// <summary>Runs an action, and then restores the contexts of the thread.</summary>
    public static void Run(Action action) => ExecutionContext.Run(
        Empty.Value,
        static state =>
        {
            SynchronizationContext.SetSynchronizationContext(null);
            ((Action)state!)();
        },
        action);

    // .NET does not publish its empty context, but a new thread starts with it.
    private static ExecutionContext CaptureEmpty()
    {
        ExecutionContext? empty = null;
        var thread = new Thread(() => empty = ExecutionContext.Capture());
        thread.UnsafeStart();
        thread.Join();
        return empty!;
    }
}
