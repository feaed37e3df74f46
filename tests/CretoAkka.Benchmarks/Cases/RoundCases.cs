using CretoAkka.Benchmarks.Ratios;
using CretoAkka.Benchmarks.Rounds;

namespace CretoAkka.Benchmarks.Cases;

/// <summary>Quorum rounds through circuits, beside the same rounds with plain Tell, on both transports.</summary>
internal sealed class RoundCases : IAsyncDisposable
{
    private static readonly (string Name, string Unit, Func<RoundCost, double> Of)[] Figures =
    [
        ("time", "us", cost => cost.Time),
        ("cpu", "us", cost => cost.Cpu),
        ("bytes", "B", cost => cost.Bytes),
        ("frames", "", cost => cost.Frames),
    ];

    private readonly Dictionary<RoundCarrier, RoundProcess> _processes =
        Enum.GetValues<RoundCarrier>().ToDictionary(carrier => carrier, carrier => new RoundProcess(carrier));

    public IEnumerable<Comparison> All() => RoundShape.All.SelectMany(
        shape => Rows(shape).Select((row, index) => row with { SharesRounds = index > 0 }));

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _processes.Values)
            await process.DisposeAsync();
    }

    private IEnumerable<Comparison> Rows(RoundShape shape)
    {
        var circuits = new Side("circuits on DotNetty", _processes[RoundCarrier.Circuits], shape);
        var circuitsOnSockets = new Side("circuits on sockets", _processes[RoundCarrier.CircuitsOnSockets], shape);
        var tell = new Side("Tell on DotNetty", _processes[RoundCarrier.SameSerializer], shape);
        var tellOnSockets = new Side("Tell on sockets", _processes[RoundCarrier.TellOnSockets], shape);
        var byDefault = new Side("Tell with the default serializer", _processes[RoundCarrier.DefaultSerializer], shape);
        foreach (var (figure, unit, of) in Figures)
        {
            yield return Row("", circuits, tell);
            yield return Row("-default", circuits, byDefault);
            yield return Row("-sockets", circuitsOnSockets, tell, figure is "time" or "cpu" ? shape.Baseline : null);
            yield return Row("-tell-sockets", tellOnSockets, tell);
            yield return Row("-both-sockets", circuitsOnSockets, tellOnSockets);

            Comparison Row(string suffix, Side ours, Side theirs, double? baseline = null) =>
                new($"round/{shape.Name}-{figure}{suffix}", $"{shape.What}, {ours.Name}", ours.Figure(of), theirs.Figure(of), baseline)
                {
                    Unit = unit,
                    Times = 1,
                };
        }
    }

    // One turn gives all figures. The first figure that is asked for runs the turn, and the others read its result.
    private sealed class Side(string name, RoundProcess process, RoundShape shape)
    {
        private readonly List<RoundCost> _turns = [];

        public string Name => name;

        public Work Figure(Func<RoundCost, double> of)
        {
            var next = 0;
            return Work.Figure(name, async _ =>
            {
                if (next == _turns.Count)
                    _turns.Add(await process.Run(shape));
                return of(_turns[next++]);
            });
        }
    }
}
