using System.Collections.Concurrent;
using CretoAkka.Core.Queues;

namespace CretoAkka.Delivery.Tests.RandomFaults;

/// <summary>Records the messages that the application sent and received, and checks the delivery guarantees.</summary>
internal sealed class Journal
{
    private readonly List<Message> _sent = [];
    private readonly List<Inbox> _inboxes = [];
    private readonly ConcurrentDictionary<int, bool> _dropped = [];
    private readonly ConcurrentDictionary<int, bool> _ignored = [];
    private readonly Dictionary<(string From, string To), PendingLedger> _ledgers = [];
    private readonly List<string> _errors = [];

    public int Count => _sent.Count;

    public IEnumerable<Message> Since(int count) => _sent.Skip(count);

    /// <summary>Creates a message whose bytes begin with its number.</summary>
    public Message Add(
        string from,
        string to,
        string actor,
        int size,
        MessageTraits traits,
        bool isRelayed,
        bool isIgnored,
        Random random)
    {
        var bytes = new byte[size];
        var filler = random.Next();
        for (var i = 0; i + sizeof(int) <= size; i += sizeof(int))
            BitConverter.TryWriteBytes(bytes.AsSpan(i), i == 0 ? _sent.Count : filler + i);
        if (isIgnored)
            _ignored[_sent.Count] = true;
        _sent.Add(
            new(_sent.Count, from, _inboxes.FindLastIndex(p => p.Node == from), to, actor, traits, isRelayed, bytes));
        return _sent[^1];
    }

    public Inbox StartProcess(string node)
    {
        _inboxes.Add(new(node, _ignored));
        return _inboxes[^1];
    }

    public void AddDropped(object message)
    {
        if (NumberOf(message) is { } number)
            _dropped[number] = true;
    }

    public void AddErrors(VirtualNode node) => _errors.AddRange(node.Errors.Select(error => $"error: {error}"));

    /// <summary>Adds the final ledger of a link. Pending messages count as shut down or removed.</summary>
    public void EndLink(string from, string to, PendingLedger ledger, bool isKilled) =>
        _ledgers[(from, to)] = _ledgers.GetValueOrDefault((from, to))
            + (isKilled ? ledger with { ShutDown = ledger.Pending } : ledger with { Removed = ledger.Pending });

    /// <summary>Returns the violated guarantees. Call it after <see cref="EndLink"/> for every link.</summary>
    /// <param name="scenario">The scenario of the run.</param>
    /// <param name="last">Messages that were sent after the last fault.</param>
    /// <param name="killed">A node whose links may lose messages even in a gentle run, or null.</param>
    public IEnumerable<string> Check(Scenario scenario, IEnumerable<Message> last, string? killed)
    {
        var arrived = new HashSet<int>();
        foreach (var problem in _errors.Concat(_inboxes.SelectMany(inbox => CheckArrivals(inbox, arrived))))
            yield return problem;
        foreach (var message in last.Where(message => !arrived.Contains(message.Number)))
            yield return $"stuck: {message} was sent after the last fault, and did not arrive";
        foreach (var link in _sent.Where(message => !message.IsRelayed).GroupBy(message => (message.From, message.To)))
        {
            var missing = link.Where(message => !arrived.Contains(message.Number)).ToList();
            foreach (var problem in CheckLedger(_ledgers[link.Key], link.Count() - missing.Count, missing))
                yield return $"{problem}, from {link.Key.From} to {link.Key.To}";
            if (scenario.IsGentle && killed != link.Key.From && killed != link.Key.To
                && missing.Find(message => !message.MayBeOutdated) is { } lost)
                yield return $"loss: {lost} did not arrive, although all faults were short";
        }
    }

    private static int? NumberOf(object message) =>
        message is byte[] { Length: >= sizeof(int) } bytes ? BitConverter.ToInt32(bytes) : null;

    private IEnumerable<string> CheckArrivals(Inbox inbox, HashSet<int> arrived)
    {
        var here = new HashSet<int>();
        var latest = new Dictionary<(int Process, string Actor, MessageClass Class), Message>();
        foreach (var (got, actor) in inbox.Messages)
        {
            if (_sent.ElementAtOrDefault(NumberOf(got) ?? -1) is not { } sent
                || (sent.To, sent.Actor) != (inbox.Node, actor)
                || !sent.Bytes.AsSpan().SequenceEqual((byte[])got))
            {
                yield return $"content: {inbox.Node} got a message that nobody sent to it";
                continue;
            }
            arrived.Add(sent.Number);
            if (!here.Add(sent.Number))
                yield return $"duplicate: {sent} arrived twice at one process";
            if (sent is not { IsRelayed: false, Traits.SupersedeKey: null })
                continue;
            if (latest.GetValueOrDefault((sent.Process, actor, sent.Traits.Class)) is { } before
                && before.Number > sent.Number)
                yield return $"order: {sent} arrived after {before}";
            latest[(sent.Process, actor, sent.Traits.Class)] = sent;
        }
    }

    // A relayed message is counted in the ledgers of up to two links, but not among the messages of either.
    private IEnumerable<string> CheckLedger(PendingLedger ledger, int arrived, List<Message> missing)
    {
        var relayed = _sent.Count(message => message.IsRelayed);
        var givenUp = ledger.Ended - ledger.Delivered + ledger.Refused;
        if (ledger.Delivered > arrived + relayed)
            yield return $"ledger: {ledger.Delivered} were delivered, but only {arrived} arrived";
        if (givenUp == 0 && ledger.Delivered < arrived)
            yield return $"ledger: {arrived} arrived, but only {ledger.Delivered} were delivered";
        if (missing.Count > givenUp)
            yield return $"unreported: {missing.Count} are missing, but only {givenUp} were given up";
        // Events are rate-limited, so the ledger must account for missing messages that have no event.
        var unnamed = missing.Count(message => !message.MayBeReplaced && !_dropped.ContainsKey(message.Number));
        var named = missing.Count(message => _dropped.ContainsKey(message.Number));
        if (unnamed + named > givenUp - ledger.Superseded)
            yield return $"unreported: {unnamed} are missing without an event or a count";
        if (ledger.Refused > 0)
            yield return $"refused: {ledger.Refused} messages";
    }

    /// <summary>The messages that one process has received.</summary>
    internal sealed class Inbox(string node, ConcurrentDictionary<int, bool> ignored)
    {
        public string Node => node;

        public ConcurrentQueue<(object Message, string Actor)> Messages { get; } = [];

        /// <summary>Records a message, and returns whether the target confirms it.</summary>
        public bool Add(object message, string actor)
        {
            Messages.Enqueue((message, actor));
            return !ignored.ContainsKey(NumberOf(message) ?? -1);
        }
    }
}

/// <summary>A message that was sent. The process identifies one run of its sender.</summary>
internal sealed record Message(
    int Number, string From, int Process, string To, string Actor, MessageTraits Traits, bool IsRelayed, byte[] Bytes)
{
    public bool MayBeReplaced => Traits is not { SupersedeKey: null, Lane: null };

    public bool MayBeOutdated => MayBeReplaced || Traits.Expiry is not null;

    public override string ToString() => $"{Traits.Class} message {Number} of {Bytes.Length} B from {From} to {To}";
}
