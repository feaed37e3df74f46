using System.Collections.Concurrent;

namespace CretoAkka.Mutation;

/// <summary>Tries to kill each mutant before a deadline.</summary>
/// <remarks>
/// The first round gives each mutant a few seconds in warm processes. Its order is seeded, so if the time runs out, the
/// mutants that had their turn are a sample. The survivors share the remaining time. Each gets new processes, because
/// the code may have cached a result from before the mutant.
/// </remarks>
internal sealed class MutationRun(Workspace workspace, List<Test> tests, TimeSpan deadline)
{
    // Only the first test of a process covers code whose result is cached, so other tests of its file get a try too.
    private const int Neighbours = 30;

    private static readonly TimeSpan FirstShare = TimeSpan.FromSeconds(2);

    // A test may be the first of its process, on a busy machine.
    private static readonly TimeSpan MinLimit = TimeSpan.FromSeconds(10);

    private readonly TestOrder _order = new(workspace.Mutants, tests);
    private readonly ConcurrentDictionary<Mutant, Verdict> _verdicts = [];

    public async Task<List<Verdict>> RunAsync()
    {
        var mutants = workspace.Mutants.ToArray();
        new Random(1).Shuffle(mutants);
        foreach (var mutant in mutants)
            _verdicts[mutant] = new(mutant, Killer: null, Passed: 0, Covering(mutant).Count());

        Log.Write("First round.");
        await HostPool.ForEachAsync(workspace, mutants, (pool, mutant) =>
            TryAsync(pool, mutant, Covering(mutant), Min(FirstShare, deadline - Log.Elapsed)));

        // Those with few tests go first, and leave their time to the others.
        var survivors = _verdicts.Values.Where(one => one is { Killer: null, Passed: > 0 })
            .OrderBy(one => one.Covering).Select(one => one.Mutant).ToList();
        Log.Write($"Second round, for {survivors.Count} mutants.");
        var waiting = survivors.Count;
        await HostPool.ForEachAsync(workspace, survivors, (pool, mutant) =>
        {
            var turns = Math.Ceiling((Interlocked.Decrement(ref waiting) + 1.0) / Environment.ProcessorCount);
            pool.Dispose();
            var chosen = Covering(mutant).Union(_order.Of(mutant.File).Take(Neighbours));
            return TryAsync(pool, mutant, chosen, (deadline - Log.Elapsed) / turns, isFresh: true);
        });
        Log.Write("Done.");
        return [.. _verdicts.Values];
    }

    private static TimeSpan Min(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private static TimeSpan LimitOf(Test test) => MinLimit + (3 * test.Duration);

    private IEnumerable<Test> Covering(Mutant mutant) =>
        _order.Of(mutant.File).Where(test => test.CoveredKeys.Contains(mutant.Key));

    private async Task TryAsync(
        HostPool pool, Mutant mutant, IEnumerable<Test> chosen, TimeSpan share, bool isFresh = false)
    {
        var (end, passed) = (Log.Elapsed + share, 0);
        foreach (var test in chosen.TakeWhile(_ => Log.Elapsed < end))
        {
            if (await pool.RunAsync(test.Project, test.Name, mutant, LimitOf(test)) is not null)
                passed += test.CoveredKeys.Contains(mutant.Key) ? 1 : 0;
            else if (await IsDueToMutantAsync(pool, test, mutant, isFresh))
            {
                _order.OnKill(mutant, test);
                _verdicts[mutant] = _verdicts[mutant] with { Killer = test };
                return;
            }
        }
        _verdicts[mutant] = _verdicts[mutant] with { Passed = Math.Max(passed, _verdicts[mutant].Passed) };
    }

    // An earlier mutant may have damaged the process, which shows if the test fails without any mutant too.
    private static async Task<bool> IsDueToMutantAsync(HostPool pool, Test test, Mutant mutant, bool isFresh)
    {
        if (isFresh || await pool.RunAsync(test.Project, test.Name, mutant: null, LimitOf(test)) is not null)
            return true;
        pool.Stop(test.Project);
        var isKilled = await pool.RunAsync(test.Project, test.Name, mutant, LimitOf(test)) is null;
        pool.Stop(test.Project);
        return isKilled;
    }
}
