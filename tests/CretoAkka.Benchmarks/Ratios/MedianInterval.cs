namespace CretoAkka.Benchmarks.Ratios;

/// <summary>The median of repeated measurements, and its 95 % confidence interval.</summary>
internal readonly record struct MedianInterval(double Median, double Low, double High)
{
    /// <summary>Uses order statistics, so it assumes nothing about the distribution of the values.</summary>
    public static MedianInterval Of(IEnumerable<double> values)
    {
        double[] sorted = [.. values.Order()];
        var half = 0.98 * Math.Sqrt(sorted.Length);
        var low = (int)Math.Max(Math.Floor(sorted.Length / 2.0 - half), 0);
        var high = (int)Math.Min(Math.Ceiling(sorted.Length / 2.0 + half), sorted.Length - 1);
        return new MedianInterval(MedianOf(sorted), sorted[low], sorted[high]);
    }

    private static double MedianOf(double[] sorted) =>
        (sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2;
}
