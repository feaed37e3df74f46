using System.Globalization;
using Spectre.Console;
using Spectre.Console.Rendering;

namespace CretoAkka.Node.Demo;

/// <summary>
/// A live table with a row per observer and a column per peer. Below it are the tour's faults with their results or,
/// without a tour, the latest events.
/// </summary>
/// <param name="console">The terminal. Frames adapt to any size of at least 80 by 24.</param>
/// <param name="clock">The time since the start of the run.</param>
/// <param name="page">The line with the address of the live page. Every frame has it.</param>
internal sealed class LiveView(IAnsiConsole console, Func<TimeSpan> clock, string page) : IRunView
{
    private const int Remembered = 8;

    // The width of the table with borders and all figures.
    private const int FullWidth = 125;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private readonly Lock _lock = new();
    private readonly Queue<string> _latest = new();
    private string _step = "";

    /// <inheritdoc/>
    public void Step(string line)
    {
        lock (_lock)
            _step = line;
        Remember(line);
    }

    /// <inheritdoc/>
    public void Changed(string observer, object happened)
    {
        if (EventText.Of(observer, happened) is { } line)
            Remember(line);
    }

    /// <inheritdoc/>
    public void End()
    {
        // The table is not drawn again once ShowAsync has ended.
    }

    /// <inheritdoc/>
    public Task ShowAsync(Func<Task<RunSnapshot>> snapshot, CancellationToken cancellation) =>
        console.Live(new Text("starting")).StartAsync(async live =>
        {
            try
            {
                while (true)
                {
                    live.UpdateTarget(Render(await snapshot()));
                    await Task.Delay(Interval, cancellation);
                }
            }
            catch (OperationCanceledException)
            {
                live.UpdateTarget(Render(await snapshot())); // The run is over, and this frame stays.
            }
        });

    internal IRenderable Render(RunSnapshot run)
    {
        var table = TableOf(run, isFull: console.Profile.Width >= FullWidth);
        var head = string.Create(CultureInfo.InvariantCulture, $"{run.Elapsed.TotalSeconds:0} s  {run.Headline}");
        lock (_lock)
        {
            var top = new Rows(Line(head), Line(_step), new Text(page), table);
            // GetSegments would also count the frame that is on the screen.
            var drawn = ((IRenderable)top).Render(RenderOptions.Create(console), console.Profile.Width);
            var free = console.Profile.Height - Segment.SplitLines(drawn).Count - 1;
            var lines = run.Faults.Count == 0
                ? _latest
                : run.Faults.SelectMany(fault => new[] { fault.Step, $"  {fault.Results}" });
            return new Rows([top, .. lines.TakeLast(free).Select(Line)]);
        }
    }

    private Text Line(string text) =>
        new(text.Length < console.Profile.Width ? text : text[..Math.Max(0, console.Profile.Width - 2)] + "…");

    private static Table TableOf(RunSnapshot run, bool isFull)
    {
        var table = isFull
            ? new Table().Border(TableBorder.Rounded).Caption(Cells.Legend)
            : new Table().Border(TableBorder.None).Caption(Cells.NarrowLegend);
        table.AddColumn("observer").AddColumn(new TableColumn("executed").RightAligned()).AddColumn("cut off");
        foreach (var node in run.Nodes)
            table.AddColumn(node.Name);
        foreach (var node in run.Nodes)
            table.AddRow(Row(node, run.Nodes.Select(peer => peer.Name), isFull).ToArray());
        return table;
    }

    private static IEnumerable<string> Row(NodeSnapshot node, IEnumerable<string> columns, bool isFull)
    {
        yield return node.Name;
        yield return node.Executed?.ToString(CultureInfo.InvariantCulture) ?? "[red]down[/]";
        yield return node.Quorum is { } quorum ? Cells.CutOff(quorum) : "";
        foreach (var column in columns)
        {
            var reading = node.Peers.FirstOrDefault(peer => peer.Peer == column);
            yield return reading is null ? "" : isFull ? Cells.Circuit(reading) : Cells.NarrowCircuit(reading);
        }
    }

    private void Remember(string line)
    {
        lock (_lock)
        {
            if (_latest.Count == Remembered)
                _latest.Dequeue();
            _latest.Enqueue(string.Create(CultureInfo.InvariantCulture, $"{clock().TotalSeconds,6:0.0}s  {line}"));
        }
    }
}
