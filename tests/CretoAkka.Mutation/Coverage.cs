using System.Collections.Concurrent;

namespace CretoAkka.Mutation;

/// <summary>Runs all quick tests once without a mutant, to learn their times and which mutants they cover.</summary>
internal static class Coverage
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    public static async Task<List<Test>> MeasureAsync(Workspace workspace)
    {
        List<(string Project, string Name)> names = [];
        using (var pool = new HostPool(workspace))
        {
            foreach (var project in workspace.Projects)
                names.AddRange((await pool.ListAsync(project)).Select(name => (project, name)));
        }
        Log.Write($"There are {workspace.Mutants.Count} mutants. Measuring what {names.Count} tests cover.");
        var tests = new ConcurrentBag<Test>();
        await HostPool.ForEachAsync(workspace, names, async (pool, test) =>
        {
            if (await pool.RunAsync(test.Project, test.Name, mutant: null, Limit) is { } passed)
                tests.Add(passed);
            else
                Log.Write($"{test.Name} fails without a mutant, and is left out. {pool.LastFailure}");
        });
        return [.. tests.OrderBy(test => test.Name, StringComparer.Ordinal)];
    }
}
