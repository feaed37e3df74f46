namespace CretoAkka.Simulation.Engine;

/// <summary>The only random source of a run: SplitMix64 (Steele, Lea, Flood, OOPSLA 2014).</summary>
internal sealed class Dice(ulong seed)
{
    private ulong _state = seed;

    /// <summary>Returns 64 random bits.</summary>
    public ulong Next()
    {
        var mix = unchecked(_state += 0x9E3779B97F4A7C15);
        mix = unchecked((mix ^ (mix >> 30)) * 0xBF58476D1CE4E5B9);
        mix = unchecked((mix ^ (mix >> 27)) * 0x94D049BB133111EB);
        return mix ^ (mix >> 31);
    }

    /// <summary>Creates a separate generator, so that extra draws by one component do not affect the others.</summary>
    public Dice Fork() => new(Next());

    /// <summary>Returns an integer from 0 inclusive to <paramref name="end"/> exclusive.</summary>
    public int Below(int end) => (int)(((UInt128)Next() * (uint)end) >> 64);

    /// <summary>Returns an integer from <paramref name="least"/> to <paramref name="most"/>, inclusive.</summary>
    public int Between(int least, int most) => least + Below(most - least + 1);

    /// <summary>Returns a uniformly distributed duration between the bounds.</summary>
    public TimeSpan Between(TimeSpan least, TimeSpan most) =>
        least + TimeSpan.FromTicks((long)((most - least).Ticks * Unit()));

    /// <summary>Returns true with the given probability.</summary>
    public bool Chance(double probability) => probability > 0 && Unit() < probability;

    /// <summary>Picks a random item.</summary>
    public T Of<T>(IReadOnlyList<T> items) => items[Below(items.Count)];

    /// <summary>Picks distinct random integers below the given bound, and returns them in ascending order.</summary>
    public int[] Choose(int count, int end)
    {
        var all = Enumerable.Range(0, end).ToArray();
        for (var i = 0; i < count; i++)
        {
            var j = i + Below(end - i);
            (all[i], all[j]) = (all[j], all[i]);
        }
        var chosen = all[..count];
        Array.Sort(chosen);
        return chosen;
    }

    private double Unit() => (Next() >> 11) * (1.0 / (1UL << 53));
}
