using System.Collections.Immutable;
using OxyPlot;
using OxyPlot.Annotations;
using OxyPlot.Axes;
using OxyPlot.Legends;
using OxyPlot.Series;

namespace CretoAkka.Experiments.Reports;

/// <summary>A line chart with seconds on the x-axis.</summary>
/// <param name="Name">The suffix of the file name.</param>
/// <param name="Title">The chart's title.</param>
/// <param name="Unit">The unit of the y-axis.</param>
/// <param name="Lines">One line for each compared variant.</param>
/// <param name="Marks">The events to mark on the x-axis.</param>
internal sealed record Plot(
    string Name, string Title, string Unit, ImmutableArray<PlotLine> Lines, ImmutableArray<PlotMark> Marks)
{
    private const double Width = 900;
    private const double Height = 420;

    private static readonly OxyColor[] Colours = [OxyColors.Firebrick, OxyColors.DarkOrange, OxyColors.SteelBlue];

    public string ToSvg()
    {
        var model = new PlotModel { Title = Title, Background = OxyColors.White, DefaultFont = "Arial" };
        model.Axes.Add(new LinearAxis { Position = AxisPosition.Bottom, Title = "seconds" });
        model.Axes.Add(new LinearAxis { Position = AxisPosition.Left, Title = Unit });
        model.Legends.Add(new Legend
        {
            LegendPlacement = LegendPlacement.Outside,
            LegendPosition = LegendPosition.BottomCenter,
            LegendOrientation = LegendOrientation.Horizontal,
        });
        foreach (var (at, what) in Marks)
            model.Annotations.Add(new LineAnnotation { Type = LineAnnotationType.Vertical, X = at, Text = what });
        foreach (var (line, colour) in Lines.Zip(Colours))
        {
            var series = new LineSeries { Title = line.Title, Color = colour };
            if (line.Points.Length == 1)
                (series.MarkerType, series.MarkerSize, series.MarkerFill) = (MarkerType.Circle, 6, colour);
            series.Points.AddRange(line.Points.Select(point => new DataPoint(point.X, point.Y)));
            model.Series.Add(series);
        }
        return new SvgExporter { Width = Width, Height = Height, TextMeasurer = new PixelText() }.ExportToString(model);
    }

    // OxyPlot measures text in points, and draws it in pixels. So it would cut off the ends of long titles.
    private sealed class PixelText() : PdfRenderContext(Width, Height, OxyColors.White)
    {
        private const double PixelsPerPoint = 96.0 / 72;

        /// <inheritdoc/>
        public override OxySize MeasureText(string text, string fontFamily, double fontSize, double fontWeight)
        {
            var points = base.MeasureText(text, fontFamily, fontSize, fontWeight);
            return new(points.Width * PixelsPerPoint, points.Height * PixelsPerPoint);
        }
    }
}

/// <summary>One line of a plot.</summary>
/// <param name="Title">The label in the legend.</param>
/// <param name="Points">Pairs of a time in seconds and a value.</param>
internal sealed record PlotLine(string Title, ImmutableArray<(double X, double Y)> Points);

/// <summary>A labelled vertical line in a plot.</summary>
/// <param name="At">The time in seconds.</param>
/// <param name="What">The label.</param>
internal sealed record PlotMark(double At, string What);
