using System.Text;
using CretoAkka.Core.Circuits;
using CsCheck;

namespace CretoAkka.Core.Tests.Circuits;

/// <summary>The graph of states, drawn from the executable specification, in Mermaid's notation.</summary>
internal static class CircuitGraph
{
    /// <summary>Draws every transition that is possible in a configuration, labelled with its causes.</summary>
    /// <param name="numbers">The configuration.</param>
    /// <param name="automaticOnly">Omits transitions caused by operators, evidence and settings.</param>
    public static string Mermaid(SpecNumbers numbers, bool automaticOnly)
    {
        var causes = new SortedDictionary<(string From, string To), SortedSet<string>>();
        var guard = new Lock(); // Transitions run on several threads.
        CircuitSpec.Of(numbers).ConformExhaustive(() => causes, (edges, step) =>
        {
            if (Changes(step, automaticOnly))
                lock (guard)
                    Add(edges, (Name(step.Before), Name(step.After)), step.After.Cause);
            return true;
        });
        foreach (var (before, after) in automaticOnly ? [] : BeyondTheSpecification(numbers.Policy))
            Add(causes, (before.State.ToString(), after.State.ToString()), after.Cause);
        return Draw(causes);
    }

    // The specification has no kinds of failure, early probes or returning peers, so the real circuit takes these
    // steps.
    private static IEnumerable<(Circuit Before, Circuit After)> BeyondTheSpecification(CircuitPolicy policy)
    {
        var closed = Circuit.Create(policy);
        Circuit Fail(FailureCause cause) =>
            closed.Step(CircuitInput.Fail(closed.Generation, cause: cause).WithRateExceeded(), TimeSpan.Zero, policy)
                .Next;
        var open = Fail(FailureCause.Disconnected);
        yield return (closed, open);
        yield return (closed, Fail(FailureCause.Stuck));
        yield return (closed, Fail(FailureCause.Slow));
        var overdue = CircuitInput.Fail(closed.Generation) with { IsOverdue = true };
        yield return (closed, closed.Step(overdue, TimeSpan.Zero, policy).Next);
        yield return (closed, closed.Recall(open, TimeSpan.Zero, policy, mayOpen: true));
        yield return (open, open.Step(CircuitInput.EarlyProbe(), TimeSpan.Zero, policy).Next);
    }

    private static bool Changes(Transition<SpecState> step, bool automaticOnly)
    {
        var (from, to) = (step.Before, step.After);
        if ((from.At, from.Mode) == (to.At, to.Mode))
            return false;
        return !automaticOnly
            || IsAutomatic(from) && IsAutomatic(to) && to.Cause <= TransitionCause.ProbesSucceeded;
    }

    private static void Add(
        SortedDictionary<(string From, string To), SortedSet<string>> edges,
        (string, string) edge,
        TransitionCause cause)
    {
        if (!edges.TryGetValue(edge, out var causes))
            edges.Add(edge, causes = new SortedSet<string>(StringComparer.Ordinal));
        causes.Add(cause.ToString());
    }

    private static string Draw(SortedDictionary<(string From, string To), SortedSet<string>> causes)
    {
        var graph = new StringBuilder("stateDiagram-v2\n    [*] --> Closed\n");
        foreach (var ((from, to), labels) in causes)
            graph.Append("    ").Append(from).Append(" --> ").Append(to)
                .Append(": ").AppendJoin(", ", labels).Append('\n');
        return graph.ToString();
    }

    private static string Name(SpecState s) => IsAutomatic(s) ? s.At.ToString() : s.Mode.ToString();

    private static bool IsAutomatic(SpecState s) => s.Mode == CircuitMode.Automatic;
}
