using System.Globalization;

namespace CretoAkka.Delivery.Tests.Support;

/// <summary>The seeds of the long run, which CRETO_SEED can change.</summary>
internal static class LongSeeds
{
    public static long First => Environment.GetEnvironmentVariable("CRETO_SEED") is { Length: > 0 } seed
        ? long.Parse(seed, CultureInfo.InvariantCulture)
        : 1000;
}
