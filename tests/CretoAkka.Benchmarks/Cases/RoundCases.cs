using CretoAkka.Benchmarks.Ratios;
using CretoAkka.Benchmarks.Rounds;
using static CretoAkka.Benchmarks.Rounds.RoundSide;

namespace CretoAkka.Benchmarks.Cases;

/// <summary>Compares quorum rounds through circuits with the same rounds by plain Tell.</summary>
internal sealed class RoundCases : IAsyncDisposable
{
    private static readonly (string Name, string Unit, Func<RoundCost, double> Of)[] Figures =
    [
        ("time", "us", cost => cost.Time),
        ("cpu", "us", cost => cost.Cpu),
        ("bytes", "B", cost => cost.Bytes),
    ];

    // A row's name ends with its suffix. The first row of each list compares our defaults with plain Akka.
    private static readonly (string Suffix, RoundSide Ours, RoundSide Theirs)[] Pairings =
    [
        ("", ThroughCircuits | OnSockets, Tell),
        ("-both-sockets", ThroughCircuits | OnSockets, Tell | OnSockets),
    ];

    private static readonly (string Suffix, RoundSide Ours, RoundSide Theirs)[] RecordPairings =
    [
        ("-records", ThroughCircuits | OnSockets | DefaultSerializer, Tell | DefaultSerializer),
        ("-records-dotnetty", ThroughCircuits | DefaultSerializer, Tell | DefaultSerializer),
    ];

    private readonly Dictionary<RoundSide, RoundProcess> _processes = [];

    public IEnumerable<Comparison> All() => RoundShape.All.SelectMany(
        shape => Rows(shape).Select((row, index) => row with { SharesRounds = index > 0 }));

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _processes.Values)
            await process.DisposeAsync();
    }

    private IEnumerable<Comparison> Rows(RoundShape shape)
    {
        var pairings = shape.ComparesRecords ? [.. Pairings, .. RecordPairings] : Pairings;
        var sides = pairings.SelectMany(pairing => new[] { pairing.Ours, pairing.Theirs }).Distinct()
            .ToDictionary(side => side, side => new Side(NameOf(side), ProcessOf(side), shape));
        return
            from figure in Figures
            from pairing in pairings
            let isTiming = figure.Name is "time" or "cpu"
            select new Comparison(
                $"round/{shape.Name}-{figure.Name}{pairing.Suffix}",
                $"{shape.What}, {NameOf(pairing.Ours)}",
                sides[pairing.Ours].Measure(figure.Of),
                sides[pairing.Theirs].Measure(figure.Of),
                isTiming && pairing.Suffix == "" ? shape.Recorded : null)
            {
                Bound = isTiming && pairing.Suffix == "-records" ? shape.RecordsBound : null,
                Unit = figure.Unit,
                Times = 1,
            };
    }

    private RoundProcess ProcessOf(RoundSide side) =>
        _processes.TryGetValue(side, out var process) ? process : _processes[side] = new(side);

    private static string NameOf(RoundSide side) =>
        (side.HasFlag(ThroughCircuits) ? "circuits" : "Tell")
        + (side.HasFlag(OnSockets) ? " on sockets" : " on DotNetty")
        + (side.HasFlag(DefaultSerializer) ? " with the default serializer" : "");

    // One run yields all figures. The first figure that is requested starts the run, and the others reuse its result.
    private sealed class Side(string name, RoundProcess process, RoundShape shape)
    {
        private readonly List<RoundCost> _runs = [];

        public Workload Measure(Func<RoundCost, double> of)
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
