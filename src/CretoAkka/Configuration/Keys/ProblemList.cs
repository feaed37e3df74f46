using System.Collections.Immutable;
using CretoAkka.Configuration.Hocon;

namespace CretoAkka.Configuration.Keys;

/// <summary>Collects errors, each once and up to a limit, so that the report stays readable.</summary>
internal sealed class ProblemList
{
    private const int MaxCount = 100;

    private readonly List<ConfigurationProblem> _problems = [];

    public bool IsEmpty => _problems.Count == 0;

    public bool IsFull => _problems.Count >= MaxCount;

    public void Add(ConfigurationProblem problem)
    {
        if (!IsFull && !_problems.Contains(problem))
            _problems.Add(problem);
    }

    /// <summary>Adds that a node of the configuration is not what its key expects.</summary>
    public void Add(string key, ConfigurationNode node, string expected, string? meant = null) =>
        Add(ConfigurationProblem.OfNode(node.Origin, key, node, expected, meant));

    /// <summary>Returns the errors ordered by file, line and column, and then by key.</summary>
    public ImmutableArray<ConfigurationProblem> ToImmutable() =>
    [
        .. _problems
            .OrderBy(p => p.Origin.Source, StringComparer.Ordinal)
            .ThenBy(p => p.Origin.Line).ThenBy(p => p.Origin.Column)
            .ThenBy(p => p.Key, StringComparer.Ordinal),
    ];
}
