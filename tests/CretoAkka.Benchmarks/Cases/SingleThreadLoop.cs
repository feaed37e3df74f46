using System.Runtime.CompilerServices;

namespace CretoAkka.Benchmarks.Cases;

/// <summary>
/// Runs asynchronous continuations on a single thread. On the thread pool, a continuation sometimes moves to another
/// thread, which costs several times as much as the code being measured.
/// </summary>
internal static class SingleThreadLoop
{
    [ThreadStatic]
    private static Queue<Action>? _continuations;

    /// <summary>Runs an asynchronous method and all its continuations on this thread.</summary>
    public static void Run(Func<Task> method)
    {
        _continuations ??= new();
        var task = method();
        while (!task.IsCompleted)
            // Throws if a continuation has left this thread, which would distort the measurement.
            _continuations.Dequeue()();
        task.GetAwaiter().GetResult();
    }

    /// <summary>Yields to the loop, which then continues the caller.</summary>
    public static Awaiter Yield() => default;

    /// <summary>The awaiter that <see cref="Yield"/> returns.</summary>
    internal readonly struct Awaiter : ICriticalNotifyCompletion
    {
        public bool IsCompleted => false;

        public Awaiter GetAwaiter() => this;

        public void GetResult() { }

        public void OnCompleted(Action continuation) => UnsafeOnCompleted(continuation);

        public void UnsafeOnCompleted(Action continuation) => _continuations!.Enqueue(continuation);
    }
}
