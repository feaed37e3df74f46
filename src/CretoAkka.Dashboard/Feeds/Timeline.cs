using System.Collections.Concurrent;
using CretoAkka.Circuits;
using CretoAkka.Core.Circuits;
using CretoAkka.Dashboard.Json;
using CretoAkka.Quorums;

namespace CretoAkka.Dashboard.Feeds;

/// <summary>The latest events of one instance of circuits, numbered from 1. Thread-safe.</summary>
internal sealed class Timeline(TimeProvider time)
{
    /// <summary>The maximum number of entries. The oldest are removed first.</summary>
    public const int Capacity = 256;

    /// <summary>
    /// The maximum number of entries for one outage, so that a peer that is probed for hours does not fill the
    /// timeline. The outage's first entry, which gives the cause, and its latest entries are kept.
    /// </summary>
    public const int MaxEntriesPerOutage = 4;

    private readonly Lock _lock = new();
    private readonly List<EntryJson> _entries = new(Capacity);
    private readonly ConcurrentDictionary<PeerId, EvidenceKind> _evidence = new();
    private long _last;

    /// <summary>Called after each new entry, on any thread. Must not block.</summary>
    public Action? OnAdded { get; set; }

    /// <summary>The number of the newest entry, or 0 if the timeline is empty.</summary>
    public long Last => Interlocked.Read(ref _last);

    /// <summary>The current time, by the wall clock.</summary>
    public DateTimeOffset Now => time.GetUtcNow();

    /// <summary>The start times of the outages of these circuits.</summary>
    public OutageDates Outages { get; } = new(time);

    /// <summary>The circuits that flap.</summary>
    public Flapping Flapping { get; } = new(time);

    /// <summary>The peers' activity over the last minute.</summary>
    public RecentActivity Recent { get; } = new(time);

    /// <summary>
    /// Returns the kind of the latest evidence against a peer, or null if the timeline has recorded no evidence against
    /// the peer.
    /// </summary>
    public EvidenceKind? EvidenceAgainst(PeerId peer) =>
        _evidence.TryGetValue(peer, out var kind) ? kind : null;

    /// <summary>Adds an event of the circuits or the quorum.</summary>
    public void Record(object message)
    {
        if (message is QuorumProtocol.EvidenceReported evidence)
            _evidence[evidence.Peer] = evidence.Kind;
        if (message is CircuitProtocol.CircuitOpened opened)
            Flapping.Record(opened);
        if (message is CircuitProtocol.CircuitClosed closed)
            Flapping.Record(closed);
        if (Entries.Of(message) is not { } entry)
            return;
        if (OutageOf(message) is { } outage)
            entry = entry with { Since = outage.Since, FailedProbes = outage.FailedProbes };
        Add(entry, (message as QuorumNotice)?.Age ?? TimeSpan.Zero);
    }

    /// <summary>
    /// Samples the peers' counters for <see cref="Recent"/>, and records the suspicions that have ended. Call this
    /// method once per <see cref="RecentActivity.Interval"/>.
    /// </summary>
    public void Sample(IReadOnlyCollection<PeerReport> peers)
    {
        Recent.Sample(peers);
        Outages.Retain(peers.Select(peer => peer.Peer));
        Flapping.Retain(peers.Select(peer => peer.Peer));
        if (_evidence.Count > peers.Count + Capacity) // Until then, a removed peer that returns still has its evidence.
        {
            foreach (var gone in _evidence.Keys.Except(peers.Select(peer => peer.Peer)))
                _evidence.TryRemove(gone, out _);
        }
        foreach (var peer in peers)
        {
            Flapping.Update(peer);
            if (peer.Stats.Outage is null && Outages.EndSuspicion(peer.Peer) is { } over)
                Add(Entries.Trusted(peer.Peer) with { Since = over.Since, FailedProbes = over.FailedProbes });
        }
    }

    /// <summary>Adds an entry for something that happened now or some time ago, and sets its number and time.</summary>
    public void Add(EntryJson entry, TimeSpan age = default)
    {
        lock (_lock)
        {
            if (IsRefusedAgain(entry))
                return;
            MakeRoom(entry);
            _entries.Add(entry with { Number = _last + 1, Time = Now - age });
            Interlocked.Increment(ref _last);
        }
        OnAdded?.Invoke();
    }

    /// <summary>
    /// Returns the entries with numbers above <paramref name="after"/> and up to <paramref name="upTo"/>, oldest first.
    /// Entries that were already removed are skipped.
    /// </summary>
    public EntryJson[] Between(long after, long upTo)
    {
        lock (_lock)
            return [.. _entries.Where(entry => entry.Number > after && entry.Number <= upTo)];
    }

    private void MakeRoom(EntryJson entry)
    {
        bool IsOfSameOutage(EntryJson other) => other.Since == entry.Since && other.Peer == entry.Peer;

        if (entry.Since is not null && _entries.Count(IsOfSameOutage) >= MaxEntriesPerOutage)
            _entries.RemoveAt(_entries.FindIndex(_entries.FindIndex(IsOfSameOutage) + 1, IsOfSameOutage));
        else if (_entries.Count == Capacity)
            _entries.RemoveAt(0);
    }

    private DatedOutage? OutageOf(object message) => message switch
    {
        CircuitProtocol.CircuitOpened e => Outages.Date(e.Peer, e.Stats),
        CircuitProtocol.CircuitHalfOpened e => Outages.Date(e.Peer, e.Stats),
        CircuitProtocol.IsolationRefused e => Outages.Date(e.Peer, e.Stats),
        CircuitProtocol.CircuitClosed e => Outages.Date(e.Peer, e.Stats) ?? Outages.End(e.Peer),
        _ => null,
    };

    // Returns whether the isolation budget has again refused to open the peer's circuit, for the same cause as in the
    // peer's latest entry. A failing peer's circuit keeps asking to open, so these entries would fill the timeline.
    private bool IsRefusedAgain(EntryJson entry) =>
        entry.Kind == EntryKind.Refused
        && _entries.LastOrDefault(before => before.Peer == entry.Peer) is { Kind: EntryKind.Refused } last
        && last.Cause == entry.Cause;
}

/// <summary>The timelines of a node, one for each instance of circuits. Thread-safe.</summary>
internal sealed class Timelines(TimeProvider time)
{
    private readonly ConcurrentDictionary<string, Timeline> _others = new(StringComparer.Ordinal);
    private volatile string _main = "";

    /// <summary>The timeline of the circuits that the page shows by default.</summary>
    public Timeline Main { get; } = new(time);

    /// <summary>Sets which instance of circuits records its events in the <c>Main</c> timeline.</summary>
    public void SetMainInstance(string instance) => _main = instance;

    /// <summary>Returns whether the given instance records its events in the <c>Main</c> timeline.</summary>
    public bool IsMain(string instance) => instance == _main;

    /// <summary>
    /// Returns the timeline of an instance, and creates it on first use. The names come from this node's own instances,
    /// so the number of timelines is bounded.
    /// </summary>
    public Timeline Of(string instance) =>
        IsMain(instance) ? Main : _others.GetOrAdd(instance, static (_, clock) => new Timeline(clock), time);

    /// <summary>Adds an event to the timeline of its instance.</summary>
    public void Record(object message)
    {
        if (message is InstanceEvent { Instance: var instance, Event: var inner })
            Of(instance).Record(inner);
        else if (message is QuorumNotice notice)
            Of(notice.Instance).Record(notice);
        else
            Of("").Record(message);
    }
}

/// <summary>Converts events to entries of a timeline.</summary>
internal static class Entries
{
    /// <summary>
    /// Returns the entry for an event, or null if the event is of a kind that the timeline does not show.
    /// </summary>
    public static EntryJson? Of(object message) => message switch
    {
        CircuitProtocol.CircuitOpened e => Moved(e.Peer, "Open", e.Cause, e.Stats) with { Failure = FailureOf(e) },
        CircuitProtocol.CircuitHalfOpened e => Moved(e.Peer, "HalfOpen", e.Cause, e.Stats),
        CircuitProtocol.CircuitClosed e => Moved(e.Peer, "Closed", e.Cause, e.Stats),
        CircuitProtocol.IsolationRefused e => new EntryJson
        {
            Kind = EntryKind.Refused, Peer = e.Peer.Value, Word = "Suspected", Cause = e.Refusal.ToString(),
            Why = WhyOf(e.Cause, e.Stats),
        },
        CircuitProtocol.TripObserved e => new EntryJson
        {
            Kind = EntryKind.Observed, Peer = e.Peer.Value, Word = "WouldOpen", Cause = e.Cause.ToString(),
            Why = Explanations.Of(e.Cause),
        },
        CircuitProtocol.ConnectionQuarantined e => new EntryJson
        {
            Kind = EntryKind.Restart, Peer = e.Peer.Value, Word = "RestartNeeded", Cause = "quarantined by Akka.Remote",
        },
        CircuitProtocol.DetourStarted e => Detour(e.Peer, "Detour", $"via {e.Via}"),
        CircuitProtocol.DetourEnded e => Detour(e.Peer, "Direct", "the link works again"),
        QuorumProtocol.EvidenceReported e => new EntryJson
        {
            Kind = EntryKind.Evidence, Peer = e.Peer.Value, Word = "Evidence", Cause = e.Kind.ToString(),
            Why = Explanations.Of(e.Kind),
        },
        QuorumProtocol.SafetyAlarm e => Quorum("SafetyAlarm", $"{string.Join(", ", e.Signers)} are proven faulty"),
        QuorumProtocol.BudgetExceeded e =>
            Quorum("BudgetExceeded", Text($"{e.Used} open, and the protocol tolerates {e.Limit}")),
        QuorumProtocol.LocalIsolationSuspected => Quorum("LocalIsolation", "too few members answer"),
        QuorumProtocol.LocalIsolationEnded => Quorum("LocalIsolationEnded", "enough members answer"),
        QuorumNotice e => Quorum(e.Change.ToString(), e.Detail),
        QuorumProtocol.MembershipChanged e => Quorum("Membership", Text($"epoch {e.Membership.Epoch}")),
        _ => null,
    };

    /// <summary>Returns the entry for an operator command that came over HTTP.</summary>
    public static EntryJson Act(string target, string act, string reply, string from) => new()
    {
        Kind = EntryKind.Act, Peer = target, Word = act, Cause = reply, From = from, IsManual = true,
    };

    /// <summary>Returns the entry for a suspected peer that is healthy again.</summary>
    public static EntryJson Trusted(PeerId peer) =>
        new() { Kind = EntryKind.Trusted, Peer = peer.Value, Word = "Trusted", Cause = "it answers again" };

    private static EntryJson Moved(PeerId peer, string state, TransitionCause cause, CircuitStats stats) => new()
    {
        Kind = EntryKind.Circuit,
        Peer = peer.Value,
        Word = state,
        Cause = cause.ToString(),
        Why = WhyOf(cause, stats),
        IsManual = cause is TransitionCause.ForcedOpen or TransitionCause.ForcedClosed or TransitionCause.Reset
            or TransitionCause.QuarantineReleased,
    };

    // The outage knows more than the event, such as the exception. But a later event has a cause of its own.
    private static string WhyOf(TransitionCause cause, CircuitStats stats) =>
        stats.Outage is { } outage && outage.Cause == cause ? Explanations.Of(outage) : Explanations.Of(cause);

    private static EntryJson Detour(PeerId peer, string word, string cause) =>
        new() { Kind = EntryKind.Detour, Peer = peer.Value, Word = word, Cause = cause };

    private static EntryJson Quorum(string word, string cause) =>
        new() { Kind = EntryKind.Quorum, Word = word, Cause = cause };

    private static string Text(FormattableString text) => FormattableString.Invariant(text);

    private static string? FailureOf(CircuitProtocol.CircuitOpened opened) =>
        opened.LastFailure == FailureCause.Unspecified ? null : opened.LastFailure.ToString();
}
