namespace CretoAkka.Core.Queues;

/// <summary>
/// Tracks the versions of each key of one message class, as long as a message with that key is waiting or in flight.
/// </summary>
internal sealed class KeyVersionTable<TItem>(StepCount steps)
{
    private readonly Dictionary<string, KeyVersions<TItem>> _keys = new(StringComparer.Ordinal);

    public bool IsSuperseded(in MessageLabel label)
    {
        steps.Value++;
        return label.Key is { } key && _keys.TryGetValue(key, out var versions) && versions.IsSuperseded(label.Version);
    }

    public KeyVersions<TItem> Of(string key)
    {
        steps.Value++;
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
    private long? _delivered;

    public string Key { get; } = key;

    /// <summary>The waiting version. Only the newest version waits; older ones have been superseded.</summary>
    public Pending<TItem>? Waiting { get; set; }

    public bool IsPending => Waiting is not null || _newestInFlight is not null;

    /// <summary>
    /// Returns whether a version is obsolete: the same or a newer version is waiting, or a newer version is in flight
    /// or was delivered.
    /// </summary>
    /// <remarks>A version that is in flight may be queued again, because the first copy may be lost.</remarks>
    public bool IsSuperseded(long version) =>
        Waiting?.Label.Version >= version || _newestInFlight?.Label.Version > version || _delivered > version;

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

    public void Delivered(long version) => _delivered = _delivered > version ? _delivered : version;
}
