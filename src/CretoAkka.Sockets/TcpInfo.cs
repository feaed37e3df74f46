using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace CretoAkka.Sockets;

/// <summary>The fields of Linux's <c>tcp_info</c> that show whether the peer's machine acknowledges packets.</summary>
/// <remarks>
/// The kernel of a hung process still acknowledges, while a connection that a firewall has forgotten is silent. The
/// socket options cannot tell the two apart: <c>TCP_USER_TIMEOUT</c> also ends a connection whose receiver has a full
/// buffer, and a keep-alive is not sent while data is unacknowledged.
/// </remarks>
[StructLayout(LayoutKind.Explicit)]
internal struct TcpInfo
{
    private const int Option = 11;

    // The last acknowledgement is also old on an idle connection, so it counts only after several attempts.
    private const int MinAttempts = 3;

    /// <summary>The unanswered retransmissions.</summary>
    [FieldOffset(2)]
    public byte Retransmits;

    /// <summary>The unanswered probes, which are sent while the peer's buffer is full.</summary>
    [FieldOffset(3)]
    public byte Probes;

    [FieldOffset(56)]
    public uint MillisecondsSinceAck;

    /// <summary>The unanswered attempts of either kind.</summary>
    public readonly int Attempts => Math.Max(Retransmits, Probes);

    public readonly bool IsStalled => Attempts >= MinAttempts;

    /// <summary>Reads the state of a connection. The result is empty if the system does not report it.</summary>
    public static TcpInfo Of(Socket socket)
    {
        var info = default(TcpInfo);
        try
        {
            var bytes = MemoryMarshal.AsBytes(new Span<TcpInfo>(ref info));
            socket.GetRawSocketOption((int)ProtocolType.Tcp, Option, bytes);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The connection has just ended, or a sandbox lacks the option.
        }
        return info;
    }

    public readonly bool IsUnacknowledgedFor(TimeSpan limit) =>
        IsStalled && MillisecondsSinceAck >= limit.TotalMilliseconds;
}
