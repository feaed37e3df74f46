namespace CretoAkka.Simulation.Tests;

/// <summary>
/// A slow test. It runs where CRETO_LONG_TESTS is 1, and bears the trait <c>Category=Long</c>, by which
/// it can be run alone.
/// </summary>
internal sealed class LongFactAttribute : FactAttribute
{
    public LongFactAttribute()
    {
        if (Environment.GetEnvironmentVariable("CRETO_LONG_TESTS") != "1")
            Skip = "It is slow: set CRETO_LONG_TESTS=1 to run it.";
    }
}
