using System.Globalization;

namespace CretoAkka.TestSupport;

/// <summary>The seeds of a long test that runs whole nodes.</summary>
internal static class LongSeeds
{
    /// <summary>The first seed, which CRETO_SEED can change.</summary>
    public static long First => Environment.GetEnvironmentVariable("CRETO_SEED") is { Length: > 0 } seed
        ? long.Parse(seed, CultureInfo.InvariantCulture)
        : 1000;

    /// <summary>Returns the given number of seeds, or a third of it in the run that checks a change.</summary>
    public static int Count(int all) => TestRun.ChecksChange ? all / 3 : all;
}
