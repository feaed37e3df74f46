namespace CretoAkka.Samples.Tests;

/// <summary>A slow test that sends signals. It runs where CRETO_LONG_TESTS is 1.</summary>
internal sealed class LongUnixFactAttribute : FactAttribute
{
    public LongUnixFactAttribute() => Skip = Environment.GetEnvironmentVariable("CRETO_LONG_TESTS") == "1"
        ? new UnixFactAttribute().Skip
        : "It is slow: set CRETO_LONG_TESTS=1 to run it.";
}
