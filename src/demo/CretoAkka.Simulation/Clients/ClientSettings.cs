namespace CretoAkka.Simulation.Clients;

/// <summary>How many clients a run has, and how often they send requests.</summary>
/// <param name="Gateways">The number of processes that host clients.</param>
/// <param name="ClientsEach">Clients in each gateway.</param>
/// <param name="Keys">The number of registers that the clients share.</param>
/// <param name="Think">How long a busy client waits on average between an answer and its next request.</param>
/// <param name="Rest">The average wait outside busy periods. At least <paramref name="Think"/>.</param>
internal sealed record ClientSettings(int Gateways, int ClientsEach, int Keys, TimeSpan Think, TimeSpan Rest)
{
    private static readonly TimeSpan Usual = TimeSpan.FromMilliseconds(1200);

    /// <summary>Clients that are busy all the time: about five operations a second.</summary>
    public static readonly ClientSettings Default = new(2, 3, 6, Usual, Usual);

    /// <summary>The minimum size of a value in bytes. Large values make large results and a large state.</summary>
    public int ValueBytes { get; init; }

    /// <summary>The periods in which clients are busy, sorted and without overlap.</summary>
    public IReadOnlyList<Stretch> Busy { get; init; } = [];
}

/// <summary>A period of a run.</summary>
internal readonly record struct Stretch(TimeSpan From, TimeSpan To)
{
    /// <summary>Merges periods that overlap or touch, and sorts them.</summary>
    public static IReadOnlyList<Stretch> Join(IEnumerable<Stretch> stretches)
    {
        var joined = new List<Stretch>();
        foreach (var next in stretches.OrderBy(stretch => stretch.From))
        {
            if (joined.Count > 0 && joined[^1] is var last && next.From <= last.To)
                joined[^1] = last with { To = next.To > last.To ? next.To : last.To };
            else
                joined.Add(next);
        }
        return joined;
    }
}
