using CretoAkka.Experiments.Traffic;

namespace CretoAkka.Experiments.Measures;

/// <summary>Counts a target's stale and missing messages after a fault.</summary>
internal static class Staleness
{
    /// <summary>A message is stale at the end of a fault if it was sent longer ago than this.</summary>
    public static readonly TimeSpan Bound = TimeSpan.FromSeconds(1);

    /// <summary>Messages handled after <paramref name="resumed"/>, and sent more than the bound before it.</summary>
    public static int Handled(IEnumerable<Arrival> arrivals, TimeSpan resumed) =>
        arrivals.Count(arrival => arrival.At >= resumed && arrival.Stamp < resumed - Bound);

    /// <summary>
    /// Counts the messages sent during <paramref name="fault"/> that the target still needs: each missing critical
    /// message, and each key's newest vote if neither it nor a later version arrived.
    /// </summary>
    /// <param name="arrivals">The target's arrivals. Only those before <paramref name="until"/> count.</param>
    /// <param name="reference">The arrivals of a healthy peer that was sent the same messages.</param>
    /// <param name="fault">The period of the fault.</param>
    /// <param name="until">The deadline for catching up.</param>
    public static int Missing(
        IReadOnlyCollection<Arrival> arrivals, IReadOnlyCollection<Arrival> reference, Span fault, TimeSpan until)
    {
        var newest = Newest(arrivals.Where(arrival => arrival.At < until));
        var wanted = reference.Where(arrival => fault.Holds(arrival.Stamp)).ToList();
        var got = arrivals.Where(a => a.Key == Vote.CriticalKey && a.At < until).Select(a => a.Version).ToHashSet();
        return Newest(wanted).Count(pair => newest.GetValueOrDefault(pair.Key, -1) < pair.Value)
            + wanted.Count(arrival => arrival.Key == Vote.CriticalKey && !got.Contains(arrival.Version));
    }

    private static Dictionary<int, long> Newest(IEnumerable<Arrival> arrivals) => arrivals
        .Where(arrival => arrival.Key != Vote.CriticalKey)
        .GroupBy(arrival => arrival.Key)
        .ToDictionary(key => key.Key, key => key.Max(arrival => arrival.Version));
}
