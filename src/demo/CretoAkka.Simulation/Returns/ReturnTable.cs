using System.Globalization;

namespace CretoAkka.Simulation.Returns;

/// <summary>
/// Measures the probe load on a recovering member, with and without staggered probes and peer reports.
/// </summary>
internal static class ReturnTable
{
    private const int Runs = 5;

    private static readonly int[] Sizes = [4, 16, 64];

    /// <summary>Runs the measurement and writes a table. The results are deterministic.</summary>
    /// <param name="output">Receives each row as soon as it is known.</param>
    /// <param name="sizes">The member counts to measure. Defaults to 4, 16 and 64.</param>
    public static void Write(TextWriter output, IReadOnlyList<int>? sizes = null)
    {
        output.WriteLine(
            """
            A member is lost for 10 to 20 s and comes back. Virtual time, averages of 5 runs.
            probes: the pings and markers that it gets in its first second, and must answer
            peak:   the most of them within 100 ms
            back:   the time until the circuits of all others are closed

                              all at once              in turns, with reports
            members  lost by  probes  peak    back     probes  peak    back
            """);
        foreach (var restarts in (bool[])[false, true])
        {
            foreach (var members in sizes ?? Sizes)
            {
                output.WriteLine(string.Create(
                    CultureInfo.InvariantCulture,
                    $"{members,7}  {(restarts ? "restart" : "network")}{Average(members, restarts, false)}"
                    + $"   {Average(members, restarts, true)}"));
            }
        }
    }

    /// <summary>Returns the averages over several seeds.</summary>
    /// <param name="members">The number of members.</param>
    /// <param name="restarts">Whether the lost member restarts. Otherwise only its network fails.</param>
    /// <param name="areReportsUsed">Whether the members stagger their probes and exchange reports.</param>
    public static ReturnAverage Average(int members, bool restarts, bool areReportsUsed)
    {
        var runs = Enumerable.Range(1, Runs)
            .Select(seed => new ReturnWorld(members, (ulong)seed, areReportsUsed).Run(restarts)).ToList();
        return new(
            runs.Average(run => run.Probes),
            runs.Average(run => run.Peak),
            runs.Average(run => run.AllBack.TotalSeconds));
    }
}

/// <summary>The averages of several <see cref="ReturnResult"/>.</summary>
/// <param name="Probes">The probes in the first second.</param>
/// <param name="Peak">The maximum number of those probes within 100 ms.</param>
/// <param name="AllBack">The time until all circuits were closed, in seconds.</param>
internal readonly record struct ReturnAverage(double Probes, double Peak, double AllBack)
{
    /// <inheritdoc/>
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Probes,8:0}{Peak,6:0}{AllBack,6:0.00} s");
}
