namespace CretoAkka.Benchmarks.Cases;

/// <summary>
/// The operations that all breakers run. They are static and get their state as an argument, so they allocate no
/// closure.
/// </summary>
internal static class Operations
{
    /// <summary>The size of the CancellationTokenSource that each call allocates.</summary>
    public const int TokenBytes = 48;

    /// <summary>Completes at once.</summary>
    public static ValueTask<int> Immediate(int state, CancellationToken _) => new(state);

    private static readonly Task<int> Failed = Task.FromException<int>(new TimeoutException());

    /// <summary>Returns a task that has already failed, without the cost of throwing.</summary>
    public static ValueTask<int> Fail(int _, CancellationToken token) => new(Failed);

    /// <summary>Checks that a task has failed. Reading its exception would take as long as the call.</summary>
    public static void Failure(in ValueTask<int> task)
    {
        if (!task.IsFaulted)
            throw new InvalidOperationException("The operation should have failed at once.");
    }

    /// <summary>Completes asynchronously on the thread pool.</summary>
    public static async ValueTask<int> Later(int state, CancellationToken _)
    {
        await Task.Yield();
        return state;
    }

    /// <summary>Completes asynchronously in the <see cref="SingleThreadLoop"/> of this thread.</summary>
    public static async ValueTask<int> YieldToLoop(int state, CancellationToken _)
    {
        await SingleThreadLoop.Yield();
        return state;
    }

    /// <summary>Never completes, and ignores its token.</summary>
    public static ValueTask<int> Never(int _, CancellationToken token) =>
        new(new TaskCompletionSource<int>().Task);

    /// <summary>
    /// Returns the result of a completed task. Throws if the task is incomplete, because the measurement would be
    /// invalid.
    /// </summary>
    public static int Result(in ValueTask<int> task) => task.IsCompletedSuccessfully
        ? task.Result
        : throw new InvalidOperationException("The operation should have completed at once.");
}
