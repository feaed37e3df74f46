namespace CretoAkka.Benchmarks.Ratios;

/// <summary>One row of the report: a workload of the library, and the alternative that it is compared with.</summary>
/// <param name="Name">The group and the row, as in <c>call/polly</c>.</param>
/// <param name="What">A description of the workload.</param>
/// <param name="Ours">The workload that uses the library.</param>
/// <param name="Theirs">The alternative.</param>
/// <param name="Recorded">
/// The ratio of an earlier release, or null. It is only printed, because timings differ between processors.
/// </param>
internal sealed record Comparison(string Name, string What, Workload Ours, Workload Theirs, double? Recorded)
{
    /// <summary>The bound for the claim that the library is cheaper than the alternative.</summary>
    public const double Cheaper = 1;

    /// <summary>The bound for the claim that a cost hardly grows, although the load grows at least tenfold.</summary>
    public const double HardlyGrows = 2;

    /// <summary>
    /// The highest ratio that passes, or null for no limit. Set it only for a size, or for a claim that holds on any
    /// processor.
    /// </summary>
    public double? Bound { get; init; }

    /// <summary>
    /// The operation without a breaker. If it is set, its cost is subtracted from both sides before they are compared.
    /// </summary>
    public Workload? Bare { get; init; }

    /// <summary>Computes the ratio from the two values of one round.</summary>
    public Func<double, double, double> Ratio { get; init; } = static (ours, theirs) => ours / theirs;

    /// <summary>The unit of the measured values.</summary>
    public string Unit { get; init; } = "ns";

    /// <summary>The number of operations in one sample. If it is null, the number is calibrated.</summary>
    public int? Times { get; init; }

    /// <summary>
    /// Whether the workloads are warmed up although <see cref="Times"/> is set. Calibration always warms them up.
    /// </summary>
    public bool IsWarmedUp { get; init; }

    /// <summary>All workloads that this row needs.</summary>
    public IReadOnlyList<Workload> Workloads => Bare is { } bare ? [Ours, Theirs, bare] : [Ours, Theirs];

    /// <summary>
    /// Whether this row is measured in the same rounds as the previous row. A workload that both rows use then runs
    /// only once in each round.
    /// </summary>
    public bool SharesRounds { get; init; }

    /// <summary>Multiplies the number of rounds, for rows that are sensitive to noise.</summary>
    public int RoundsFactor { get; init; } = 1;

    /// <summary>Limits the number of rounds, for rows whose rounds are slow.</summary>
    public int? MaxRounds { get; init; }

    /// <summary>
    /// The bytes that one operation may allocate, not counting those of the bare operation. Null means no limit.
    /// </summary>
    public double? BytesBound { get; init; }

    /// <summary>
    /// Runs after the measurement. Returns a description of a wrong result, or null if the results were right.
    /// </summary>
    public Func<Task<string?>>? Check { get; init; }

    /// <summary>Expresses the library's overhead as a fraction of an operation of the given duration.</summary>
    public static Func<double, double, double> ShareOf(TimeSpan operation) =>
        (ours, theirs) => (ours - theirs) / operation.TotalNanoseconds;
}
