using System.Collections.Immutable;
using OxyPlot;
using OxyPlot.Annotations;
using OxyPlot.Axes;
using OxyPlot.Legends;
using OxyPlot.Series;

namespace CretoAkka.Experiments.Reports;

/// <summary>Something over time, a line for each way.</summary>
/// <param name="Name">A part of its file's name.</param>
/// <param name="Title">What it shows.</param>
/// <param name="Unit">Of what is shown.</param>
/// <param name="Lines">The lines.</param>
/// <param name="Marks">Moments, in seconds, with what happened then.</param>
internal sealed record Plot(
    string Name, string Title, string Unit, ImmutableArray<PlotLine> Lines, ImmutableArray<PlotMark> Marks)
{
    private const double Width = 900;
    private const double Height = 420;

    private static readonly OxyColor[] Colours = [OxyColors.Firebrick, OxyColors.DarkOrange, OxyColors.SteelBlue];

    /// <summary>As SVG.</summary>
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
/// <param name="Title">Whose.</param>
/// <param name="Points">Seconds, and the value then.</param>
internal sealed record PlotLine(string Title, ImmutableArray<(double X, double Y)> Points);

/// <summary>A moment in a plot.</summary>
/// <param name="At">When, in seconds.</param>
/// <param name="What">What happened.</param>
internal sealed record PlotMark(double At, string What);
