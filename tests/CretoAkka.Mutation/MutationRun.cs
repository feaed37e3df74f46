using System.Collections.Concurrent;

namespace CretoAkka.Mutation;

/// <summary>Tries to kill each mutant before a deadline.</summary>
/// <remarks>
/// The first round gives each mutant a few seconds in warm processes. Its order is seeded, so if the time runs out, the
/// mutants that had their turn are a sample. The survivors then share the remaining time for their other tests.
/// </remarks>
internal sealed class MutationRun(Workspace workspace, TestOrder order, TimeSpan deadline)
{
    // Only the first test of a process covers code whose result is cached. So a survivor with no more tests than this
    // starts again in new processes, with as many of the tests of its file.
    private const int Few = 30;

    private const int MutantsPerLine = 50;

    private static readonly TimeSpan FirstShare = TimeSpan.FromSeconds(2);

    // A test may be the first of its process, on a busy machine.
    private static readonly TimeSpan MinLimit = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<Mutant, Test> _killers = [];
    private readonly Dictionary<Mutant, HashSet<Test>> _passed =
        workspace.Mutants.ToDictionary(mutant => mutant, _ => new HashSet<Test>());

    public async Task<List<Verdict>> RunAsync()
    {
        var mutants = workspace.Mutants.ToArray();
        new Random(1).Shuffle(mutants);
        Log.Write("First round.");
        var begun = 0;
        await HostPool.ForEachAsync(workspace, mutants, (pool, mutant) =>
        {
            if (Interlocked.Increment(ref begun) % MutantsPerLine == 0 && Log.Elapsed < deadline)
                Log.Write($"{_killers.Count} of the first {begun} mutants are killed.");
            return TryAsync(pool, mutant, Covering(mutant), Min(FirstShare, deadline - Log.Elapsed));
        });

        // Those with few tests go first, and leave their time to the others.
        var survivors = mutants.Where(mutant => !_killers.ContainsKey(mutant) && _passed[mutant].Count > 0)
            .OrderBy(mutant => Covering(mutant).Count()).ToList();
        Log.Write($"Second round, for {survivors.Count} mutants.");
        var waiting = survivors.Count;
        await HostPool.ForEachAsync(workspace, survivors, (pool, mutant) =>
        {
            var turns = Math.Ceiling((Interlocked.Decrement(ref waiting) + 1.0) / Environment.ProcessorCount);
            var share = (deadline - Log.Elapsed) / turns;
            if (Covering(mutant).Count() > Few)
                return TryAsync(pool, mutant, Covering(mutant).Except(_passed[mutant]), share);
            pool.Dispose();
            var untriedFirst = Covering(mutant).OrderBy(_passed[mutant].Contains);
            return TryAsync(pool, mutant, untriedFirst.Union(order.Of(mutant.File).Take(Few)), share);
        });
        Log.Write("Done.");
        return [.. mutants.Select(VerdictOn)];
    }

    private Verdict VerdictOn(Mutant mutant) => new(
        mutant, _killers.GetValueOrDefault(mutant), Covering(mutant).Count(_passed[mutant].Contains),
        Covering(mutant).Count());

    private static TimeSpan Min(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private static TimeSpan LimitOf(Test test) => MinLimit + (3 * test.Duration);

    private IEnumerable<Test> Covering(Mutant mutant) =>
        order.Of(mutant.File).Where(test => test.CoveredKeys.Contains(mutant.Key));

    private async Task TryAsync(HostPool pool, Mutant mutant, IEnumerable<Test> chosen, TimeSpan share)
    {
        var end = Log.Elapsed + share;
        foreach (var test in chosen.TakeWhile(_ => Log.Elapsed < end))
        {
            if (await KillsAsync(pool, test, mutant))
            {
                order.OnKill(mutant, _killers[mutant] = test);
                return;
            }
            _passed[mutant].Add(test);
        }
    }

    // A failure may be chance, or damage from an earlier mutant. So the test must fail twice with the mutant, and pass
    // without it. If the process is damaged, each of those runs gets a new one.
    private static async Task<bool> KillsAsync(HostPool pool, Test test, Mutant mutant)
    {
        if (await PassesWithAsync(mutant))
            return false;
        if (await PassesWithAsync(null))
            return !await PassesWithAsync(mutant);
        pool.Stop(test.Project);
        if (await PassesWithAsync(mutant))
            return false;
        pool.Stop(test.Project);
        return await PassesWithAsync(null);

        async Task<bool> PassesWithAsync(Mutant? one) =>
            await pool.RunAsync(test.Project, test.Name, one, LimitOf(test)) is not null;
    }
}
