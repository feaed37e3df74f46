namespace CretoAkka.Delivery.Tests.Twins;

/// <summary>The two runs of one program, side by side.</summary>
internal sealed class Comparison(RunLog plain, RunLog circuits)
{
    private const int ExamplesOfEachKind = 3;

    /// <summary>The size of the program, and how often each allowed difference occurred.</summary>
    public string Summary => string.Join("; ", circuits.Faults
        .Where(fault => fault.AllowedBy is not null)
        .CountBy(fault => fault.AllowedBy!)
        .Select(allowed => $"{allowed.Key}: {allowed.Value}")
        .Prepend($"{plain.Observations.Count} deliveries and results"));

    /// <summary>The differences that the manual does not allow, with one line for each kind.</summary>
    public IEnumerable<string> Problems =>
        from fault in Faults()
        group fault.Text by fault.Kind into kind
        select $"{kind.Key} ({kind.Count()}): {string.Join("; ", kind.Take(ExamplesOfEachKind))}";

    private static IEnumerable<Fault> Surplus(RunLog log, RunLog other, string kind)
    {
        var others = other.Observations;
        return
            from observation in log.Observations
            where observation.Value > others.GetValueOrDefault(observation.Key)
            select new Fault(kind, observation.Key + (observation.Value > 1 ? $", {observation.Value} times" : ""));
    }

    // A hung run has logged the events missing from its last round. Do not report the later rounds as missing too.
    private IEnumerable<Fault> Faults() =>
    [
        .. plain.Faults.Select(fault => fault with { Kind = $"The test is wrong. Over Akka.Remote: {fault.Kind}" }),
        .. circuits.Faults.Where(fault => fault.AllowedBy is null),
        .. plain.HasHung ? [] : Surplus(circuits, plain, "Only over circuits"),
        .. circuits.HasHung ? [] : Surplus(plain, circuits, "Only over Akka.Remote"),
    ];
}
