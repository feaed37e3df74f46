namespace CretoAkka.Replicas.Actors;

/// <summary>
/// An independent record of executed and acknowledged requests, so that the replicas do not check themselves.
/// Thread-safe.
/// </summary>
/// <remarks>
/// A client has one request outstanding at a time, so the last timestamp per client and replica is enough to know
/// whether an acknowledged request was executed, however long the run.
/// </remarks>
internal sealed class Ledger
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, Dictionary<string, long>> _executed = [];
    private long _lost;

    /// <summary>Acknowledged requests that no replica had executed.</summary>
    public long Lost
    {
        get
        {
            lock (_lock)
                return _lost;
        }
    }

    /// <summary>Clears the record of a replica that is starting.</summary>
    public void Started(string replica)
    {
        lock (_lock)
            _executed[replica] = [];
    }

    /// <summary>Records that a replica executed a request. Called before the reply is sent.</summary>
    public void Executed(string replica, string client, long timestamp)
    {
        lock (_lock)
        {
            var clients = _executed[replica];
            clients[client] = Math.Max(timestamp, clients.GetValueOrDefault(client));
        }
    }

    /// <summary>Whether a replica has executed a request of a client, or a later one.</summary>
    public bool HasExecuted(string replica, string client, long timestamp)
    {
        lock (_lock)
            return _executed.TryGetValue(replica, out var clients) && clients.GetValueOrDefault(client) >= timestamp;
    }

    /// <summary>
    /// Counts an acknowledged request as lost if no replica executed it. Called before the user gets the result.
    /// </summary>
    public void Acknowledged(string client, long timestamp)
    {
        lock (_lock)
        {
            if (!_executed.Values.Any(clients => clients.GetValueOrDefault(client) >= timestamp))
                _lost++;
        }
    }
}
