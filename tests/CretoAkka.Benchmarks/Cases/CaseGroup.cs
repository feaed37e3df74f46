using CretoAkka.Benchmarks.Ratios;

namespace CretoAkka.Benchmarks.Cases;

/// <summary>Comparisons that share a fixture. The fixture exists only while they are measured.</summary>
/// <param name="Names">The group names of the rows. A group name is the part of a row's name before the slash.</param>
/// <param name="Start">Creates the fixture.</param>
internal sealed record CaseGroup(string[] Names, Func<Task<StartedCases>> Start)
{
    /// <summary>Creates a group whose fixture is a node with 1,000 peers.</summary>
    public static CaseGroup OfNode(string[] names, Func<MeasuredNode, IEnumerable<Comparison>> cases) =>
        new(names, () =>
        {
            var node = new MeasuredNode();
            return Task.FromResult(new StartedCases(cases(node), node));
        });

    /// <summary>Creates a group without a fixture.</summary>
    public static CaseGroup Of(string[] names, Func<IEnumerable<Comparison>> cases) =>
        new(names, () => Task.FromResult(new StartedCases(cases())));
}

/// <summary>Comparisons whose fixture is running.</summary>
internal sealed record StartedCases(IEnumerable<Comparison> All, IAsyncDisposable? Owner = null) : IAsyncDisposable
{
    public async ValueTask DisposeAsync()
    {
        if (Owner is not null)
            await Owner.DisposeAsync();
    }
}
