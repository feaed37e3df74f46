namespace CretoAkka.Benchmarks.Ratios;

/// <summary>What is compared with what, and how the ratio should come out.</summary>
/// <param name="Name">The group and the row, as in <c>call/polly</c>.</param>
/// <param name="What">The work, in words.</param>
/// <param name="Ours">This library's.</param>
/// <param name="Theirs">What it is measured against.</param>
/// <param name="Baseline">The ratio that was measured for the release; null: shown for comparison only.</param>
internal sealed record Comparison(string Name, string What, Work Ours, Work Theirs, double? Baseline)
{
    // Wide enough for the noise between runs, so that only a regression fails.
    private const double Tolerance = 1.25;

    /// <summary>The highest ratio that is no regression; null: no bound.</summary>
    public double? Bound => Baseline * Tolerance;

    /// <summary>What both add to: their cost over this is compared. Null: they are compared whole.</summary>
    public Work? Bare { get; init; }

    /// <summary>How one round's two figures become its ratio.</summary>
    public Func<double, double, double> Ratio { get; init; } = static (ours, theirs) => ours / theirs;

    /// <summary>What the figures are in.</summary>
    public string Unit { get; init; } = "ns";

    /// <summary>Operations of a run; null: as many as fill one.</summary>
    public int? Times { get; init; }

    /// <summary>
    /// Whether both run until their code is compiled for good before they are measured. Where <see cref="Times"/> is
    /// null they do.
    /// </summary>
    public bool IsWarmedUp { get; init; }

    /// <summary>What is measured for it.</summary>
    public IReadOnlyList<Work> Works => Bare is { } bare ? [Ours, Theirs, bare] : [Ours, Theirs];

    /// <summary>Whether it is measured in the rounds of the one before it: a work that they share is measured once.</summary>
    public bool SharesRounds { get; init; }

    /// <summary>How many times as many rounds as are asked for: more where a moment of the machine decides.</summary>
    public int RoundsFactor { get; init; } = 1;

    /// <summary>Rounds at most, where one takes long; null: as many as are asked for.</summary>
    public int? MostRounds { get; init; }

    /// <summary>The bytes an operation may allocate, or add to the bare one; null: no bound.</summary>
    public double? BytesBound { get; init; }

    /// <summary>Says what was not as it should be after the runs; null: nothing to look at.</summary>
    public Func<Task<string?>>? Check { get; init; }

    /// <summary>What ours adds to theirs, as a share of an operation that takes so long.</summary>
    public static Func<double, double, double> ShareOf(TimeSpan operation) =>
        (ours, theirs) => (ours - theirs) / operation.TotalNanoseconds;
}
