namespace CretoAkka.Delivery.Tests.QuorumAsks;

/// <summary>
/// Checks the history of a register in which no value is written twice, by the zones of Gibbons and Korach. A write and
/// the reads of its value must be adjacent in any legal order, so the spans that two such groups need must not overlap.
/// </summary>
internal static class Linearizability
{
    /// <summary>Returns why the history is not linearizable, or null if it is. The first value is empty.</summary>
    public static string? Violation(IEnumerable<Operation> history)
    {
        var zones = new List<(string Value, long FirstEnd, long LastStart)>();
        foreach (var group in history.Append(new(IsWrite: true, "", Start: -2, End: -1)).GroupBy(one => one.Value))
        {
            var (firstEnd, lastStart) = (group.Min(one => one.End), group.Max(one => one.Start));
            if (!group.Any(one => one.IsWrite && one.Start < firstEnd))
                return $"'{group.Key}' was read before it was written";
            zones.Add((group.Key, firstEnd, lastStart));
        }
        return (
            from one in zones
            from other in zones
            where one != other && one.FirstEnd < other.LastStart && other.FirstEnd < one.LastStart
            select $"'{one.Value}' and '{other.Value}' must each come before the other").FirstOrDefault();
    }
}

/// <summary>One read or write. A write that failed may take effect at any later time, and so never ends.</summary>
internal sealed record Operation(bool IsWrite, string Value, long Start, long End);
