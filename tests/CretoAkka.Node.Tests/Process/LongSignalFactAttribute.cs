namespace CretoAkka.Node.Tests.Process;

/// <summary>
/// A slow test of processes. It runs where CRETO_LONG_TESTS is 1, and bears the trait
/// <c>Category=Long</c>, by which it can be run alone.
/// </summary>
internal sealed class LongSignalFactAttribute : FactAttribute
{
    public LongSignalFactAttribute()
    {
        if (OperatingSystem.IsWindows())
            Skip = "Windows has no signals for processes.";
        else if (Environment.GetEnvironmentVariable("CRETO_LONG_TESTS") != "1")
            Skip = "It is slow: set CRETO_LONG_TESTS=1 to run it.";
    }
}
