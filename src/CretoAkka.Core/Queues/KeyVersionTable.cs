namespace CretoAkka.Core.Queues;

/// <summary>The keys of one class that have a message which waits or is in flight.</summary>
internal sealed class KeyVersionTable<TItem>(StepCount steps)
{
    private readonly Dictionary<string, KeyVersions<TItem>> _keys = new(StringComparer.Ordinal);

    public int Count => _keys.Count;

    public bool Pass(in MessageLabel label)
    {
        steps.Value++;
        return label.Key is { } key && _keys.TryGetValue(key, out var versions) && versions.Pass(label.Version);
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

/// <summary>The known versions of one key, while one of them waits or is in flight.</summary>
/// <remarks>
/// After that, no message of the key can return to the queue, so the record is removed. So memory is bounded by the
/// queue and the window. The messages in flight are ordered by version, because an older one is not accepted after a
/// newer one.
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
    /// Returns whether a version is useless: the same or a newer one waits, or a newer one is in flight or was
    /// delivered.
    /// </summary>
    /// <remarks>The same version may be sent again while it is in flight, because it may be lost.</remarks>
    public bool Pass(long version) =>
        Waiting?.Label.Version >= version || _newestInFlight?.Label.Version > version || _delivered > version;

    public void Sent(Pending<TItem> message)
    {
        Waiting = null;
        message.OlderInFlight = _newestInFlight;
        if (_newestInFlight is not null)
            _newestInFlight.NewerInFlight = message;
        _newestInFlight = message;
    }

    public void Landed(Pending<TItem> message)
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
