using CretoAkka.Rivals.Contenders;
using OxyPlot;
using OxyPlot.Axes;
using OxyPlot.Series;

namespace CretoAkka.Rivals;

/// <summary>Draws the timings as bars, with one panel and one scale for each load.</summary>
internal static class Chart
{
    private const double Gap = 0.01;
    private const double RoomForLabels = 1.4;
    private const double RoomForNames = 180;

    private static readonly OxyColor Ours = OxyColor.Parse("#0072B2");
    private static readonly OxyColor Faster = OxyColor.Parse("#E69F00");
    private static readonly OxyColor Slower = OxyColor.Parse("#B8BEC4");

    public static string ToSvg(Timings timings)
    {
        var titles = timings.Rows.Select(row => Contender.All[row].Title).ToList();
        var model = new PlotModel
        {
            Title = "Time per round, in microseconds. Shorter is better.",
            TitleFontSize = 16,
            Subtitle = $"A rival's bar is orange where it is faster than {titles[0]}.",
            SubtitleFontSize = 12,
            DefaultFont = "Arial",
            DefaultFontSize = 13,
            Background = OxyColors.White,
            PlotAreaBorderThickness = new(0),
            PlotMargins = new(RoomForNames, double.NaN, double.NaN, double.NaN),
        };
        var names = new CategoryAxis
        {
            Position = AxisPosition.Left,
            StartPosition = 1,
            EndPosition = 0,
            TickStyle = TickStyle.None,
            GapWidth = 0.4,
        };
        names.Labels.AddRange(titles);
        model.Axes.Add(names);
        for (var column = 0; column < timings.Loads.Count; column++)
        {
            var bars = Bars(timings, column, titles);
            model.Series.Add(bars);
            model.Axes.Add(Panel(timings, column, longest: bars.Items.Max(bar => bar.Value)));
        }
        var width = RoomForNames + 170 * Math.Max(timings.Loads.Count, 3);
        return new SvgExporter { Width = width, Height = 90 + 27 * titles.Count }.ExportToString(model);
    }

    private static BarSeries Bars(Timings timings, int column, List<string> titles)
    {
        var bars = new BarSeries { XAxisKey = $"{column}", LabelFormatString = "{0:N0}", LabelMargin = 4 };
        foreach (var (row, title) in titles.Index())
        {
            var time = timings.Microseconds(row, column);
            var rival = time < timings.Microseconds(0, column) ? Faster : Slower;
            var isOurs = title.StartsWith("CretoAkka", StringComparison.Ordinal);
            bars.Items.Add(new(time) { Color = isOurs ? Ours : rival });
        }
        return bars;
    }

    private static LinearAxis Panel(Timings timings, int column, double longest) => new()
    {
        Key = $"{column}",
        Title = timings.Loads[column].Title,
        Position = AxisPosition.Top,
        StartPosition = (double)column / timings.Loads.Count,
        EndPosition = (double)(column + 1) / timings.Loads.Count - Gap,
        Minimum = 0,
        Maximum = longest * RoomForLabels,
        AxislineStyle = LineStyle.Solid,
        AxislineColor = Slower,
        TickStyle = TickStyle.None,
        LabelFormatter = _ => "",
    };
}
