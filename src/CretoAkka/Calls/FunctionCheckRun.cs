using CretoAkka.Gates;

namespace CretoAkka.Calls;

/// <summary>One run of a health check that is a function of the application.</summary>
internal sealed class FunctionCheckRun(Func<CancellationToken, Task<bool>> check) : ICheckRun
{
    private static readonly CheckResult Refused = new(CheckVerdict.No, "it returned false");

    private volatile CheckResult _result = CheckResult.TimedOut;

    /// <inheritdoc/>
    public CheckResult Result => _result;

    /// <inheritdoc/>
    public async Task RunAsync(CancellationToken token)
    {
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
