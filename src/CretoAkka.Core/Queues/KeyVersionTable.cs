namespace CretoAkka.Core.Queues;

/// <summary>
/// Tracks the versions of each key of one message class, as long as a message with that key is waiting or in flight.
/// </summary>
internal sealed class KeyVersionTable<TItem>
{
    private readonly Dictionary<string, KeyVersions<TItem>> _keys = new(StringComparer.Ordinal);

    public bool IsSuperseded(Pending<TItem> message) =>
        message.Label.Key is { } key && _keys.TryGetValue(key, out var known) && known.IsSuperseded(message);

    public KeyVersions<TItem> Of(string key)
    {
        if (!_keys.TryGetValue(key, out var versions))
            _keys.Add(key, versions = new KeyVersions<TItem>(key));
        return versions;
    }

    /// <summary>Removes a key if none of its messages waits or is in flight.</summary>
    public void Release(KeyVersions<TItem> versions)
    {
        if (!versions.IsPending)
            _keys.Remove(versions.Key);
    }
}

/// <summary>
/// The known versions of one key. The record exists only while a message with that key is waiting or in flight.
/// </summary>
/// <remarks>
/// The record can be removed with the key's last message, because no older version is then left that could be requeued.
/// So there are never more records than waiting and in-flight messages. The messages in flight form a list in sending
/// order. That is also the order of their versions, because an older version is not accepted after a newer version.
/// </remarks>
internal sealed class KeyVersions<TItem>(string key)
{
    private Pending<TItem>? _newestInFlight;
    private Rank? _delivered;

    public string Key { get; } = key;

    /// <summary>The waiting version. Only the newest version waits; older ones have been superseded.</summary>
    public Pending<TItem>? Waiting { get; set; }

    public bool IsPending => Waiting is not null || _newestInFlight is not null;

    /// <summary>Returns whether a newer version is waiting, is in flight or was delivered.</summary>
    public bool IsSuperseded(Pending<TItem> message) => RankOf(message) is var rank
        && (RankOf(Waiting) > rank || RankOf(_newestInFlight) > rank || _delivered > rank);

    public void AddInFlight(Pending<TItem> message)
    {
        Waiting = null;
        message.OlderInFlight = _newestInFlight;
        if (_newestInFlight is not null)
            _newestInFlight.NewerInFlight = message;
        _newestInFlight = message;
    }

    public void RemoveInFlight(Pending<TItem> message)
    {
        if (message.NewerInFlight is null)
            _newestInFlight = message.OlderInFlight;
        else
            message.NewerInFlight.OlderInFlight = message.OlderInFlight;
        if (message.OlderInFlight is not null)
            message.OlderInFlight.NewerInFlight = message.NewerInFlight;
        (message.OlderInFlight, message.NewerInFlight) = (null, null);
    }

    public void Delivered(Pending<TItem> message) =>
        _delivered = _delivered > RankOf(message) ? _delivered : RankOf(message);

    // Of two messages with the same version, the later one is newer.
    private static Rank? RankOf(Pending<TItem>? message) =>
        message is null ? null : new(message.Label.Version, message.Sequence);
}
