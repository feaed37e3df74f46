using CretoAkka.Calls;

namespace CretoAkka.Delivery.Tests.Together;

/// <summary>The services that a node calls, and the calls that still wait for them.</summary>
internal sealed class ScriptedServices(VirtualNode caller)
{
    private static readonly CallOptions FalseFails =
        new() { ClassifyResult = result => result is true ? Outcome.Success : Outcome.Failure };

    private readonly Dictionary<string, (bool Succeeds, TimeSpan Delay)> _scripts = [];
    private readonly List<(string Peer, ValueTask<bool> Call)> _running = [];

    /// <summary>Sets how a peer answers from now on. By default it succeeds at once.</summary>
    public void Script(string peer, bool succeeds, double seconds = 0) => _scripts[peer] = (succeeds, Seconds(seconds));

    public Task<bool> Serve(string peer)
    {
        var (succeeds, delay) = _scripts.GetValueOrDefault(peer, (true, TimeSpan.Zero));
        if (delay == TimeSpan.Zero)
            return Task.FromResult(succeeds);
        var answer = new TaskCompletionSource<bool>();
        caller.Time.CreateTimer(_ => answer.SetResult(succeeds), null, delay, Timeout.InfiniteTimeSpan);
        return answer.Task;
    }

    // The call is not converted to a task, which would end later, on a pool thread.
    [System.Diagnostics.CodeAnalysis.SuppressMessage("Reliability", "CA2012", Justification = "It is read only once.")]
    public void Call(string peer) =>
        _running.Add((peer, caller.Circuits.ExecuteAsync(peer, _ => Serve(peer), options: FalseFails)));

    /// <summary>Removes the calls that have ended, and says how they did.</summary>
    public List<(string Peer, string Outcome)> RemoveEnded()
    {
        var ended = _running.FindAll(running => running.Call.IsCompleted);
        _running.RemoveAll(running => running.Call.IsCompleted);
        return ended.ConvertAll(running => (running.Peer, ResultOf(() => running.Call.Result)));
    }

    /// <summary>Returns the result of an act as text, or the type of its exception.</summary>
    public static string ResultOf(Func<object?> act)
    {
        object? result = null;
        return Record.Exception(() => result = act())?.GetType().Name ?? $"{result}";
    }
}
