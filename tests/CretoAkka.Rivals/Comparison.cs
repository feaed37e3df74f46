namespace CretoAkka.Rivals;

/// <summary>Warms the rows up, and times them by turns.</summary>
internal static class Comparison
{
    private const int Turns = 9;
    private const int MaxWarmUps = 30;

    private static readonly TimeSpan Turn = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan WarmUp = TimeSpan.FromMilliseconds(600);

    public static async Task<Timings> RunAsync(string[] rows, Load[] loads, int followers)
    {
        var groups = new List<Group>();
        try
        {
            foreach (var row in rows)
            {
                groups.Add(new(row, followers));
                await groups[^1].StartAsync();
                await WarmUpAsync(groups[^1], loads);
            }
            return new(rows, loads, await TimeAsync(groups, loads));
        }
        finally
        {
            groups.ForEach(group => group.Dispose());
        }
    }

    // A row is warm when its processes have compiled for less than 2 % of the time, twice in a row.
    private static async Task WarmUpAsync(Group group, Load[] loads)
    {
        for (var (pass, calm) = (0, 0); pass < MaxWarmUps && calm < 2; pass++)
        {
            var before = group.CompileTime;
            foreach (var load in loads)
                await group.TimeAsync(load, WarmUp / loads.Length);
            calm = group.CompileTime - before < WarmUp * 0.02 ? calm + 1 : 0;
        }
    }

    // Returns the microseconds of a round by row, load and turn. The order of the rows changes with each turn.
    private static async Task<double[,,]> TimeAsync(List<Group> groups, Load[] loads)
    {
        var times = new double[groups.Count, loads.Length, Turns];
        for (var turn = 0; turn < Turns; turn++)
        {
            foreach (var (column, load) in loads.Index())
            {
                foreach (var (row, group) in turn % 2 == 0 ? groups.Index() : groups.Index().Reverse())
                    times[row, column, turn] = (await group.TimeAsync(load, Turn)).Microseconds;
            }
        }
        return times;
    }
}
