namespace CretoAkka.TestSupport;

/// <summary>The kind of test run, which CRETO_LONG_TESTS selects.</summary>
internal static class TestRun
{
    private static readonly string? Kind = Environment.GetEnvironmentVariable("CRETO_LONG_TESTS");

    /// <summary>Whether this is the long run of <c>.ci/run</c>.</summary>
    public static bool ChecksChange => Kind == "1";

    /// <summary>Whether this is the long run of <c>.ci/run</c> or of <c>.ci/run --release</c>.</summary>
    public static bool IsLong => Kind is "1" or "release";
}
