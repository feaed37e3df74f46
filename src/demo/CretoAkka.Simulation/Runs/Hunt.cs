namespace CretoAkka.Simulation.Runs;

/// <summary>Searches for a run that violates an invariant.</summary>
internal static class Hunt
{
    /// <summary>Tries consecutive seeds until a run fails.</summary>
    /// <param name="liveness">True for liveness runs, false for safety runs.</param>
    /// <param name="replicas">The number of replicas.</param>
    /// <param name="first">The first seed.</param>
    /// <param name="most">How many runs to try.</param>
    /// <returns>The seed and the violation, or null if all runs passed.</returns>
    public static string? First(bool liveness, int replicas, int first, int most)
    {
        for (var seed = first; seed < first + most; seed++)
        {
            var settings = SeedSettings.Of((ulong)seed, replicas, liveness ? RunMode.Liveness : RunMode.Safety);
            if (Simulator.Run(settings, Simulator.ScheduleOf(settings)).Violation is { } violation)
                return FormattableString.Invariant($"run {seed}: {violation.Message}");
        }
        return null;
    }

    /// <summary>Runs a scripted scenario.</summary>
    /// <param name="scenario">The text of the scenario.</param>
    /// <returns>The violation message, or null if the run passed.</returns>
    public static string? In(string scenario) => Scenario.Parse(scenario).Run().Violation?.Message;
}
