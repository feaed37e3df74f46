using System.Net;
using System.Net.Sockets;

namespace CretoAkka.Sockets;

/// <summary>
/// Limits the accepted connections whose TLS handshake has not finished. Callers without a certificate could otherwise
/// use up the process's file descriptors, which can abort the runtime. Thread-safe.
/// </summary>
internal sealed class PendingHandshakes(TransportLog log)
{
    public const int Limit = 256;

    private readonly Lock _lock = new();
    private readonly List<(IPAddress Host, Socket Socket)> _pending = [];

    /// <summary>Adds a connection. Above the limit, closes the oldest one of the host that has the most.</summary>
    public void Add(IPAddress host, Socket socket)
    {
        (IPAddress Host, Socket Socket) evicted;
        lock (_lock)
        {
            _pending.Add((host, socket));
            if (_pending.Count <= Limit)
                return;
            var busiest = _pending.CountBy(entry => entry.Host).MaxBy(count => count.Value).Key;
            evicted = _pending.Find(entry => entry.Host.Equals(busiest));
            _pending.Remove(evicted);
        }
        log.TooManyHandshakes(evicted.Host.ToString());
        evicted.Socket.Dispose();
    }

    public void Remove(Socket socket)
    {
        lock (_lock)
            _pending.RemoveAll(entry => entry.Socket == socket);
    }
}
