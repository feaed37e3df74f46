namespace CretoAkka.Delivery.Tests.Together;

/// <summary>One act of a random run, in ticks of 200 ms.</summary>
/// <param name="At">The tick of the act.</param>
/// <param name="Act">Its name.</param>
/// <param name="Peer">The peer that it is about, or a line of settings.</param>
/// <param name="Number">Varies the act. Often a duration.</param>
/// <param name="IsExtra">Whether only one of the two runs has it.</param>
internal sealed record Step(int At, string Act, string Peer = "", int Number = 0, bool IsExtra = false);

/// <summary>Nodes that play a list of steps.</summary>
internal interface IWorld : IDisposable
{
    /// <summary>Plays one tick, and returns what a user sees. Null ends the comparison.</summary>
    IReadOnlyDictionary<string, object?>? Play(int tick);
}

/// <summary>Plays steps with and without the extra ones, and compares what a user sees.</summary>
/// <param name="create">Creates the nodes from the steps and the seed of their network.</param>
/// <param name="ticks">The length of a run.</param>
/// <param name="tolerance">By how much a count may differ, and for how many ticks anything may.</param>
internal sealed class TwinRun(Func<List<Step>, int, IWorld> create, int ticks, int tolerance)
{
    public static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(200);

    private const int OtherOrders = 3;

    /// <summary>Describes the first difference, with the steps that it needs. Null if there is none.</summary>
    public string? ProblemOf(List<Step> steps, int seed)
    {
        if (Compare(steps, seed, seed, ticks) is not { } found || !IsCausedByExtras(steps, seed, found.At))
            return null;
        steps = steps.FindAll(step => step.At <= found.At);
        foreach (var act in steps.Select(step => step.Act).Distinct().ToList())
        {
            var fewer = steps.FindAll(step => step.Act != act);
            if (Compare(fewer, seed, seed, found.At + 1) == found)
                steps = fewer;
        }
        return $"Seed {seed}, tick {found.At}: {found.Text}\n  {string.Join("\n  ", steps)}";
    }

    // An extra step also changes the order of things that happen at the same moment, as another seed does. So the
    // difference must show in other orders too, in which the run without extra steps stays the same.
    private bool IsCausedByExtras(List<Step> steps, int seed, int at) =>
        Enumerable.Range(1, OtherOrders).Select(order => seed ^ (order << 20)).All(other =>
            Compare(steps, seed, other, at + 10) is not null && Compare(Plain(steps), seed, other, at + 10) is null);

    private (int At, string Text)? Compare(List<Step> steps, int seed, int twinSeed, int end)
    {
        using IWorld plain = create(Plain(steps), seed), twin = create(steps, twinSeed);
        var differsSince = new Dictionary<string, int>();
        for (var tick = 0; tick < end && plain.Play(tick) is { } left && twin.Play(tick) is { } right; tick++)
        {
            foreach (var key in left.Keys.Union(right.Keys))
            {
                var (without, with) = (left.GetValueOrDefault(key), right.GetValueOrDefault(key));
                if (AreAlike(without, with))
                    differsSince.Remove(key);
                else if (tick - (differsSince[key] = differsSince.GetValueOrDefault(key, tick)) >= tolerance)
                    return (tick, $"{key} is [{with}] with the extra steps, and [{without}] without");
            }
        }
        return null;
    }

    private bool AreAlike(object? left, object? right) => (left ?? right) is int
        ? Math.Abs((left as int? ?? 0) - (right as int? ?? 0)) <= tolerance
        : Equals(left, right);

    private static List<Step> Plain(List<Step> steps) => steps.FindAll(step => !step.IsExtra);
}

internal static class RandomChoices
{
    public static T Any<T>(this Random random, params IEnumerable<T> items) => random.Some(items, 1)[0];

    /// <summary>Draws a few of the items, so that one fault of a run does not hide the others.</summary>
    public static T[] Some<T>(this Random random, IEnumerable<T> items, int draws) =>
        [.. random.GetItems([.. items], draws).Distinct()];
}
