using System.Diagnostics.CodeAnalysis;
using CretoAkka.Pbft.Messages;

namespace CretoAkka.Pbft.Requests;

/// <summary>
/// The newest unexecuted request of each client. Only one request per client has a sequence number at a time; a newer
/// request waits until that one is executed.
/// </summary>
internal sealed class PendingRequests(int capacity)
{
    private readonly Dictionary<string, (SignedMessage Signed, long Timestamp, long Age)> _known =
        new(StringComparer.Ordinal);

    private readonly SortedDictionary<long, string> _byAge = [];
    private readonly SortedDictionary<long, string> _waiting = [];
    private readonly Dictionary<string, long> _assigned = new(StringComparer.Ordinal);
    private long _age;

    public int Count => _known.Count;

    /// <summary>The request that has waited longest.</summary>
    public SignedMessage? Oldest
    {
        get
        {
            if (_byAge.Count == 0)
                return null; // Called after every input, so avoid the cost of enumerating an empty tree.
            foreach (var client in _byAge.Values)
                return _known[client].Signed;
            return null;
        }
    }

    /// <summary>All pending requests, oldest first.</summary>
    public IEnumerable<SignedMessage> All => _byAge.Values.Select(client => _known[client].Signed);

    /// <summary>Whether this request, or a later one of its client, is known.</summary>
    public bool Knows(string client, long timestamp) =>
        _known.TryGetValue(client, out var known) && known.Timestamp >= timestamp;

    public bool Holds(SignedMessage signed) =>
        _known.TryGetValue(signed.Signer, out var known) && known.Signed.Equals(signed);

    /// <summary>Whether the capacity is reached and this client has no entry to replace.</summary>
    public bool IsFullFor(string client) => _known.Count >= capacity && !_known.ContainsKey(client);

    /// <summary>
    /// Adds a verified request, unless it or a later one of its client is known, or there is no room.
    /// </summary>
    public void Add(SignedMessage signed, Request request)
    {
        var client = request.Sender;
        if (Knows(client, request.Timestamp) || IsFullFor(client))
            return;
        Remove(client);
        _known[client] = (signed, request.Timestamp, ++_age);
        _byAge[_age] = client;
        if (!_assigned.ContainsKey(client))
            _waiting[_age] = client;
    }

    /// <summary>Builds a batch from the oldest waiting requests, and marks them as assigned.</summary>
    public bool TryTakeBatch(int maxRequests, [NotNullWhen(true)] out Batch? batch)
    {
        batch = null;
        if (_waiting.Count == 0)
            return false;
        var requests = new List<SignedMessage>();
        var bytes = 0;
        foreach (var client in _waiting.Values)
        {
            var signed = _known[client].Signed;
            bytes += signed.Encoded.Length;
            if (requests.Count == maxRequests || (requests.Count > 0 && bytes > MessageLimits.BatchBytes))
                break;
            requests.Add(signed);
        }

        foreach (var request in requests)
            Assigned(request.Signer, ((Request)request.Message).Timestamp);
        batch = new([.. requests]);
        return true;
    }

    /// <summary>Records that a request was assigned a sequence number.</summary>
    public void Assigned(string client, long timestamp)
    {
        _assigned[client] = timestamp;
        if (_known.TryGetValue(client, out var known))
            _waiting.Remove(known.Age);
    }

    /// <summary>Marks a request, and all earlier requests of its client, as executed.</summary>
    public void Executed(string client, long timestamp)
    {
        if (_assigned.TryGetValue(client, out var assigned) && assigned <= timestamp)
            _assigned.Remove(client);
        if (!_known.TryGetValue(client, out var known))
            return;
        if (known.Timestamp <= timestamp)
            Remove(client);
        else if (!_assigned.ContainsKey(client))
            _waiting[known.Age] = client;
    }

    /// <summary>Clears all sequence number assignments when a new view starts.</summary>
    public void UnassignAll()
    {
        _assigned.Clear();
        foreach (var (age, client) in _byAge)
            _waiting[age] = client;
    }

    /// <summary>Drops the requests that are already executed in a transferred state.</summary>
    public void DropExecuted(Func<string, long> lastTimestampOf)
    {
        foreach (var client in _known.Keys.ToList())
            Executed(client, lastTimestampOf(client));
    }

    private void Remove(string client)
    {
        if (!_known.Remove(client, out var known))
            return;
        _byAge.Remove(known.Age);
        _waiting.Remove(known.Age);
    }
}
