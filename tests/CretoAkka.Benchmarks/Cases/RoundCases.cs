using CretoAkka.Benchmarks.Ratios;
using CretoAkka.Benchmarks.Rounds;

namespace CretoAkka.Benchmarks.Cases;

/// <summary>Compares quorum rounds through circuits with the same rounds by plain Tell, on both transports.</summary>
internal sealed class RoundCases : IAsyncDisposable
{
    private static readonly (string Name, string Unit, Func<RoundCost, double> Of)[] Figures =
    [
        ("time", "us", cost => cost.Time),
        ("cpu", "us", cost => cost.Cpu),
        ("bytes", "B", cost => cost.Bytes),
        ("frames", "", cost => cost.Frames),
    ];

    private readonly Dictionary<RoundSide, RoundProcess> _processes =
        Enum.GetValues<RoundSide>().ToDictionary(side => side, side => new RoundProcess(side));

    public IEnumerable<Comparison> All() => RoundShape.All.SelectMany(
        shape => Rows(shape).Select((row, index) => row with { SharesRounds = index > 0 }));

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _processes.Values)
            await process.DisposeAsync();
    }

    private IEnumerable<Comparison> Rows(RoundShape shape)
    {
        var circuits = new Side("circuits on DotNetty", _processes[RoundSide.Circuits], shape);
        var circuitsOnSockets = new Side("circuits on sockets", _processes[RoundSide.CircuitsOnSockets], shape);
        var tell = new Side("Tell on DotNetty", _processes[RoundSide.SameSerializer], shape);
        var tellOnSockets = new Side("Tell on sockets", _processes[RoundSide.TellOnSockets], shape);
        var byDefault = new Side("Tell with the default serializer", _processes[RoundSide.DefaultSerializer], shape);
        foreach (var (figure, unit, of) in Figures)
        {
            yield return Row("", circuits, tell);
            yield return Row("-default", circuits, byDefault);
            yield return Row("-sockets", circuitsOnSockets, tell, figure is "time" or "cpu" ? shape.Recorded : null);
            yield return Row("-tell-sockets", tellOnSockets, tell);
            yield return Row("-both-sockets", circuitsOnSockets, tellOnSockets);

            Comparison Row(string suffix, Side ours, Side theirs, double? recorded = null) =>
                new($"round/{shape.Name}-{figure}{suffix}", $"{shape.What}, {ours.Name}", ours.Custom(of), theirs.Custom(of), recorded)
                {
                    Unit = unit,
                    Times = 1,
                };
        }
    }

    // One run yields all figures. The first figure that is requested starts the run, and the others reuse its result.
    private sealed class Side(string name, RoundProcess process, RoundShape shape)
    {
        private readonly List<RoundCost> _runs = [];

        public string Name => name;

        public Workload Custom(Func<RoundCost, double> of)
        {
            var next = 0;
            return Workload.Custom(name, async _ =>
            {
                if (next == _runs.Count)
                    _runs.Add(await process.Run(shape));
                return of(_runs[next++]);
            });
        }
    }
}
