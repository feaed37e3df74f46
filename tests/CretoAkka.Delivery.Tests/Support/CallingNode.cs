using CretoAkka.Calls;

namespace CretoAkka.Delivery.Tests.Support;

/// <summary>Tests in which the node a makes calls that take virtual time.</summary>
public abstract class CallingNode : TwoNodes
{
    protected const double Never = 1e6;

    /// <summary>Lets the adaptive timeout end calls, so that a test can read it from the exception.</summary>
    protected const string Shortens = "creto.circuit-breaker.adaptive-timeout.shortens-calls = on\n";

    // Starts a call. It is not converted to a task, which would end later, on a pool thread.
    protected ValueTask<int> Begin(double seconds, CallOptions? options = null, string peer = "b") =>
        A.Circuits.ExecuteAsync(peer, _ => AnswerAfter(seconds), options: options);

    /// <summary>Starts a call whose caller cancels it after some seconds.</summary>
    protected void GiveUp(double after, double latency)
    {
        var caller = new CancellationTokenSource(Seconds(after), A.Time);
        _ = A.Circuits.TryExecuteAsync("b", _ => AnswerAfter(latency), caller.Token).AsTask();
    }

    protected Task<int> AnswerAfter(double seconds)
    {
        var answer = new TaskCompletionSource<int>();
        A.Time.CreateTimer(_ => answer.SetResult(1), null, Seconds(seconds), Timeout.InfiniteTimeSpan);
        return answer.Task;
    }

    /// <summary>Makes one call, and returns its exception or null.</summary>
    protected Exception? Call(double seconds, CallOptions? options = null, string peer = "b")
    {
        var call = Begin(seconds, options, peer);
        Network.PassUntil(() => call.IsCompleted, Seconds(60));
        return call.AsTask().Exception?.InnerException;
    }

    protected void Answer(int calls, double seconds = 0.005, CallOptions? options = null, string peer = "b")
    {
        for (var i = 0; i < calls; i++)
            Assert.Null(Call(seconds, options, peer));
        Pass(0.1);
    }

    protected void AssertHangEndsAfter(double seconds, string decidedBy, CallOptions? options = null)
    {
        var timeout = Assert.IsType<CircuitTimeoutException>(Call(Never, options));
        Assert.Equal(Seconds(seconds), timeout.Timeout);
        Assert.Contains(decidedBy, timeout.Message, StringComparison.Ordinal);
    }
}
