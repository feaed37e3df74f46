using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Tests.Pairs;

/// <summary>
/// The reference model of a session: a list of the accepted messages, which records their arrivals. It has no sequence
/// numbers, windows, frames or markers.
/// </summary>
internal sealed class DeliveryModel(bool hasFewRetries)
{
    private readonly List<Entry> _accepted = [];
    private readonly Dictionary<string, Entry> _byName = [];
    private int _session;
    private bool _hasUnconfirmed;

    public IEnumerable<string> Unfinished =>
        _accepted.Where(entry => entry.Outcome is null).Select(entry => entry.Name);

    public IEnumerable<string> Accepted(MessageClass of) =>
        _accepted.Where(entry => entry.Label.Class == of).Select(entry => entry.Name);

    public void Accept(string name, MessageLabel label) =>
        _accepted.Add(_byName[name] = new(name, label, _accepted.Count));

    /// <summary>A watermark makes only the messages obsolete that were accepted before it.</summary>
    public void AdvanceWatermark(long instance)
    {
        foreach (var entry in _accepted)
            entry.IsBelowWatermark |= entry.Label.Lane is not null && entry.Label.Instance <= instance;
    }

    /// <summary>A new session may repeat the messages that the previous one had not acknowledged.</summary>
    public void BeginSession() => _session++;

    /// <summary>A message that the target has got, but not confirmed in time, may end without a success.</summary>
    public void OnUnconfirmed() => _hasUnconfirmed = true;

    /// <summary>Checks a message that the peer has handed to its recipient, or has refused.</summary>
    public void Handle(string name, DeliveryStatus status)
    {
        var message = _byName[name];
        if (status != DeliveryStatus.Delivered)
        {
            message.RefusedIn = _session;
            return;
        }
        // An Ask ignores a second reply, and a message with a key takes the position of an older version.
        Check(message.ArrivedIn != _session || message.Label.Reply == ReplyKind.ToAsk, message, "arrived twice");
        message.ArrivedIn = _session;
        if (message.Label is { Reply: not ReplyKind.ToAsk, Key: null })
            CheckOrder(message);
    }

    /// <summary>Checks that the outcome of a message is justified.</summary>
    public void End(string name, PendingOutcome outcome, TimeSpan now)
    {
        var message = _byName[name];
        Check(message.Outcome is null, message, "ended twice");
        message.Outcome = outcome;
        var hasReason = outcome switch
        {
            PendingOutcome.Delivered => message.ArrivedIn is not null,
            PendingOutcome.Expired => message.Label.ExpiresAt <= now,
            PendingOutcome.Superseded => IsObsolete(message),
            PendingOutcome.Exhausted =>
                hasFewRetries || message.RefusedIn is not null || (_hasUnconfirmed && message.ArrivedIn is not null),
            _ => false,
        };
        Check(hasReason, message, $"ended as {outcome} without a reason");
    }

    private void CheckOrder(Entry message)
    {
        foreach (var other in _accepted)
        {
            if (other.Label.Class != message.Label.Class
                || other.Label.Reply != message.Label.Reply
                || other.Label.Key is not null)
                continue;
            if (other.Index < message.Index && other.Outcome is null
                && other.ArrivedIn != _session && other.RefusedIn != _session)
                Check(false, message, $"arrived before {other.Name}");
            if (other.Index > message.Index && other.ArrivedIn == _session)
                Check(false, message, $"arrived after {other.Name}");
        }
    }

    private bool IsObsolete(Entry message) => message.IsBelowWatermark
        || (message.Label.Key is not null && _accepted.Exists(other => other.Label.Key == message.Label.Key
            && (other.Label.Version, other.Index).CompareTo((message.Label.Version, message.Index)) > 0));

    private static void Check(bool holds, Entry message, string otherwise)
    {
        if (!holds)
            Assert.Fail($"{message.Name} ({message.Label.Class}, reply: {message.Label.Reply}) {otherwise}.");
    }

    private sealed record Entry(string Name, MessageLabel Label, int Index)
    {
        public bool IsBelowWatermark { get; set; }

        public int? ArrivedIn { get; set; }

        public int? RefusedIn { get; set; }

        public PendingOutcome? Outcome { get; set; }
    }
}
