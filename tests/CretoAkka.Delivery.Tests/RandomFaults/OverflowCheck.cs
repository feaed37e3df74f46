using CretoAkka.Core.Circuits;

namespace CretoAkka.Delivery.Tests.RandomFaults;

/// <summary>
/// Checks that a peer that is never cut off has no overflow, unless the total or a limit that the user set is reached.
/// </summary>
/// <remarks>
/// The check keeps its own upper bound of the queued bytes: for each peer that is not cut off, the bytes queued at the
/// last step plus those sent since. Queues of cut-off peers do not count, because their messages are evicted first.
/// They do count in a flood, that is, for 5 s after a closed peer has overflowed, because the largest queue then pays.
/// </remarks>
internal sealed class OverflowCheck(Group group)
{
    private const int Overhead = 200;

    private static readonly TimeSpan Flood = TimeSpan.FromSeconds(5);

    private readonly Dictionary<(string From, string To), Look> _last = [];
    private readonly Dictionary<string, TimeSpan> _floodedUntil = [];
    private int _seen;

    public List<string> Step()
    {
        var sent = group.Journal.Since(_seen).ToLookup(message => message.From);
        _seen = group.Journal.Count;
        var looks = group.Links.ToDictionary(link => link, Take);
        List<string> problems = [];
        foreach (var (link, look) in looks)
        {
            if (!_last.TryGetValue(link, out var before)
                || look is not { WasCutOff: false }
                || look.Overflowed <= before.Overflowed)
                continue;
            var added = sent[link.From].Sum(message => (long)message.Bytes.Length + Overhead);
            var isFlooded = group.Network.Now <= _floodedUntil.GetValueOrDefault(link.From);
            var counted = _last.Where(other =>
                other.Key.From == link.From && (isFlooded || other.Value.IsClosed || looks[other.Key].IsClosed));
            if (!(before.Bytes + added > group.Scenario.QueueBytes
                || counted.Sum(other => other.Value.Bytes) + added > group.Scenario.TotalBytes))
                problems.Add(
                    $"overflow: {look.Overflowed - before.Overflowed} messages from {link.From} to {link.To}, which was never cut off");
        }
        foreach (var (link, look) in looks)
        {
            var before = _last.GetValueOrDefault(link);
            if ((before.IsClosed || look.IsClosed) && look.Overflowed > before.Overflowed)
                _floodedUntil[link.From] = group.Network.Now + Flood;
            _last[link] = look;
        }
        return problems;
    }

    private Look Take((string From, string To) link)
    {
        var (messages, circuit) = (group[link.From].GetMessages(link.To), group[link.From].GetStats(link.To));
        var isClosed = group[link.From].GetState(link.To) == CircuitState.Closed;
        var wasCutOff = !isClosed || circuit.Cause != TransitionCause.None;
        return new(
            messages.QueuedBytes + (messages.Queued * Overhead), messages.Ledger.Overflowed, isClosed, wasCutOff);
    }

    private readonly record struct Look(long Bytes, long Overflowed, bool IsClosed, bool WasCutOff);
}
