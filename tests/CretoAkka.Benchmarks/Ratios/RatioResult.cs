namespace CretoAkka.Benchmarks.Ratios;

/// <summary>The result of a <see cref="Comparison"/>. All values are per operation.</summary>
internal sealed record RatioResult
{
    // The smallest object has 24 bytes, so a few bytes per operation can only come from other threads.
    private const double ByteTolerance = 2;

    public required string Name { get; init; }

    public required string What { get; init; }

    public required string Against { get; init; }

    /// <summary>The median, over all rounds, of our value divided by theirs.</summary>
    public required double Ratio { get; init; }

    public required double Low { get; init; }

    public required double High { get; init; }

    public required double? Recorded { get; init; }

    public required double? Bound { get; init; }

    /// <summary>The unit of <see cref="Ours"/> and <see cref="Theirs"/>.</summary>
    public required string Unit { get; init; }

    public required double Ours { get; init; }

    public required double Theirs { get; init; }

    public required double OursBytes { get; init; }

    public required double TheirsBytes { get; init; }

    public required double? BytesBound { get; init; }

    public required int Rounds { get; init; }

    /// <summary>The wrong result that makes the measurement invalid, or null if there was none.</summary>
    public required string? Problem { get; init; }

    /// <summary>
    /// Whether the allocations and the lower end of the ratio's interval are within their bounds. Null if the row has
    /// no bounds.
    /// </summary>
    public bool? Reached => Bound is null && BytesBound is null
        ? null
        : Problem is null && !(Low > Bound) && !(OursBytes > BytesBound + ByteTolerance);

    /// <summary>Returns whether a bound was missed or the measurement is invalid.</summary>
    public bool IsMissed() => Problem is not null || Reached == false;
}
