using CretoAkka.Gates;

namespace CretoAkka.Calls;

/// <summary>One run of a health check that is a function of the application.</summary>
internal sealed class FunctionCheckRun(Func<CancellationToken, Task<bool>> check) : ICheckRun
{
    private static readonly CheckResult Refused = new(CheckVerdict.No, "it returned false");

    private static readonly CheckResult OverLimit =
        new(CheckVerdict.Unknown, "it uses a protected client, and max-concurrent-calls refused its call");

    // A check may wrap a refusal in another exception, or return false for it. So the refusal is noted in its flow.
    private static readonly AsyncLocal<FunctionCheckRun?> Current = new();

    private volatile CheckResult _result = CheckResult.TimedOut;
    private volatile bool _wasOverLimit;

    /// <inheritdoc/>
    public CheckResult Result => _wasOverLimit && _result.Verdict != CheckVerdict.Passed ? OverLimit : _result;

    /// <summary>Records that the limit has refused a call. If a check made that call, the peer was not asked.</summary>
    public static void OnOverLimit() => Current.Value?._wasOverLimit = true;

    /// <inheritdoc/>
    public async Task RunAsync(CancellationToken token)
    {
        Current.Value = this;
        try
        {
            _result = await check(token).ConfigureAwait(false) ? CheckResult.Passed : Refused;
        }
        catch (Exception e)
        {
            _result = CheckResult.Of(CheckVerdict.NoAnswer, e);
            throw;
        }
    }
}
