using OxyPlot;
using OxyPlot.Annotations;
using OxyPlot.Axes;
using OxyPlot.Series;

namespace CretoAkka.Benchmarks.Ratios;

/// <summary>
/// Plots each ratio as a fraction of its bound. Rows to the left of the line are within their bounds.
/// </summary>
internal static class RatioPlot
{
    private const double MinFraction = 0.01;
    private const double RowHeight = 24;
    private const double Frame = 90;

    public static string ToSvg(IReadOnlyList<RatioResult> results)
    {
        RatioResult[] rows = [.. results.Where(result => result.Bound is not null).Reverse()];
        var model = new PlotModel { Title = "Ratio and its 95% interval, bound = 1", Background = OxyColors.White };
        model.Axes.Add(new LogarithmicAxis { Position = AxisPosition.Bottom, Minimum = MinFraction });
        var names = new CategoryAxis { Position = AxisPosition.Left };
        names.Labels.AddRange(rows.Select(row => row.Name));
        model.Axes.Add(names);
        model.Annotations.Add(
            new LineAnnotation { Type = LineAnnotationType.Vertical, X = 1, Color = OxyColors.Firebrick });
        model.Series.Add(Intervals(rows));
        model.Series.Add(Medians(rows));
        return new SvgExporter { Width = 900, Height = Frame + RowHeight * rows.Length }.ExportToString(model);
    }

    private static IntervalBarSeries Intervals(RatioResult[] rows)
    {
        var series = new IntervalBarSeries { FillColor = OxyColors.LightSteelBlue, StrokeThickness = 0 };
        series.LabelFormatString = null; // OxyPlot cannot format its own default.
        foreach (var row in rows)
            series.Items.Add(new IntervalBarItem(OfBound(row.Low, row), OfBound(row.High, row)));
        return series;
    }

    private static ScatterSeries Medians(RatioResult[] rows)
    {
        var series = new ScatterSeries { MarkerType = MarkerType.Circle, MarkerFill = OxyColors.SteelBlue };
        series.Points.AddRange(rows.Select((row, i) => new ScatterPoint(OfBound(row.Ratio, row), i)));
        return series;
    }

    private static double OfBound(double ratio, RatioResult row) => Math.Max(MinFraction, ratio / row.Bound!.Value);
}
