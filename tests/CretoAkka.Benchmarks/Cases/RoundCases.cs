using CretoAkka.Benchmarks.Ratios;
using CretoAkka.Benchmarks.Rounds;

namespace CretoAkka.Benchmarks.Cases;

/// <summary>Quorum rounds through circuits, beside the same rounds with plain Tell.</summary>
internal sealed class RoundCases : IAsyncDisposable
{
    private static readonly (string Name, string Unit, Func<RoundCost, double> Of)[] Figures =
    [
        ("time", "us", cost => cost.Time),
        ("cpu", "us", cost => cost.Cpu),
        ("bytes", "B", cost => cost.Bytes),
        ("frames", "", cost => cost.Frames),
    ];

    private readonly RoundProcess _circuits = new(RoundCarrier.Circuits);
    private readonly RoundProcess _same = new(RoundCarrier.SameSerializer);
    private readonly RoundProcess _default = new(RoundCarrier.DefaultSerializer);

    public IEnumerable<Comparison> All() => RoundShape.All.SelectMany(
        shape => Rows(shape).Select((row, index) => row with { SharesRounds = index > 0 }));

    public async ValueTask DisposeAsync()
    {
        await _circuits.DisposeAsync();
        await _same.DisposeAsync();
        await _default.DisposeAsync();
    }

    private IEnumerable<Comparison> Rows(RoundShape shape)
    {
        var circuits = new Side("through circuits", _circuits, shape);
        var same = new Side("Tell with the same serializer", _same, shape);
        var byDefault = new Side("Tell with the default serializer", _default, shape);
        foreach (var (figure, unit, of) in Figures)
        {
            var (name, ours) = ($"round/{shape.Name}-{figure}", circuits.Figure(of));
            yield return new(name, shape.What, ours, same.Figure(of), null) { Unit = unit, Times = 1 };
            yield return new($"{name}-default", shape.What, ours, byDefault.Figure(of), null) { Unit = unit, Times = 1 };
        }
    }

    // One turn gives all figures. The first figure that is asked for runs the turn, and the others read its result.
    private sealed class Side(string name, RoundProcess process, RoundShape shape)
    {
        private readonly List<RoundCost> _turns = [];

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
