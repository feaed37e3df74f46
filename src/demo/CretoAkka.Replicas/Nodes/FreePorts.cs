using System.Net;
using System.Net.Sockets;

namespace CretoAkka.Replicas.Nodes;

/// <summary>
/// Finds ports on 127.0.0.1 that are currently free. They are not reserved, so the caller must be prepared to retry
/// with another port.
/// </summary>
internal static class FreePorts
{
    public static int One() => Find(1)[0];

    /// <summary>Returns the given number of distinct free ports.</summary>
    public static int[] Find(int count)
    {
        var sockets = Enumerable.Range(0, count)
            .Select(_ => new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp))
            .ToArray();
        foreach (var socket in sockets)
            socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var ports = sockets.Select(socket => ((IPEndPoint)socket.LocalEndPoint!).Port).ToArray();
        foreach (var socket in sockets)
            socket.Dispose();
        return ports;
    }

    /// <summary>Whether an exception, or any of its inner exceptions, means that a port is in use.</summary>
    public static bool WasTaken(Exception failure) => failure switch
    {
        SocketException { SocketErrorCode: SocketError.AddressAlreadyInUse or SocketError.AccessDenied } => true,
        AggregateException many => many.InnerExceptions.Any(WasTaken),
        _ => failure.InnerException is { } inner && WasTaken(inner),
    };
}
