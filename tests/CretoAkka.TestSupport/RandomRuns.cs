using CsCheck;

namespace CretoAkka.TestSupport;

/// <summary>Chooses the number of random cases that a property tries, and their seeds.</summary>
internal static class RandomRuns
{
    /// <summary>
    /// Returns the given number of cases in the run for a release. Other runs get a fraction of it, but at least ten.
    /// </summary>
    public static int Of(int runs) =>
        Math.Max(TestRun.IsLong ? LongSeeds.Count(runs) : runs / 10, Math.Min(runs, 10));

    /// <summary>Makes a generator give the same cases in each default run. The long run draws new ones.</summary>
    /// <remarks>CsCheck's own argument <c>seed</c> fixes only the first case.</remarks>
    public static Gen<T> Seeded<T>(this Gen<T> generator) =>
        TestRun.IsLong ? generator : new FixedCases<T>(generator);

    /// <summary>Gives each case its own seed, so the cases do not depend on which thread draws them.</summary>
    internal sealed class FixedCases<T>(Gen<T> generator) : Gen<T>
    {
        private readonly PCG _seeds = new(stream: 1, seed: 1);

        public override T Generate(PCG pcg, Size? min, out Size size)
        {
            ulong seed;
            lock (_seeds)
                seed = _seeds.Next64();
            return generator.Generate(new(stream: 1, seed), min, out size);
        }
    }
}
