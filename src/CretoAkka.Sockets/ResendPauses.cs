using System.Net.Sockets;

namespace CretoAkka.Sockets;

/// <summary>
/// Limits TCP's pauses between resends, so that traffic resumes soon after an outage. TCP would double them up to two
/// minutes. Before Linux 6.15, this has no effect.
/// </summary>
/// <remarks>
/// The limit must not apply while TCP only probes, because Linux gives up after 15 probes however short their pauses
/// are.
/// </remarks>
internal sealed class ResendPauses(Socket socket)
{
    public const int UserTimeoutOption = 18; // TCP_USER_TIMEOUT
    public const int MaxPauseOption = 44; // TCP_RTO_MAX_MS

    private static readonly TimeSpan ShortPause = TimeSpan.FromSeconds(2);

    // Linux's usual time for resending. It derives that time from the longest pause, which would make it 27 s.
    private static readonly TimeSpan GiveUpAfter = TimeSpan.FromMinutes(15);

    private int? _usualPause; // Null unless the pauses are shortened.

    public void Shorten(bool isOn)
    {
        try
        {
            if (isOn && _usualPause is null)
            {
                var usual = new byte[sizeof(int)];
                socket.GetRawSocketOption((int)ProtocolType.Tcp, MaxPauseOption, usual);
                _usualPause = BitConverter.ToInt32(usual);
                Set(UserTimeoutOption, (int)GiveUpAfter.TotalMilliseconds);
                Set(MaxPauseOption, (int)ShortPause.TotalMilliseconds);
            }
            else if (!isOn && _usualPause is { } usual)
            {
                _usualPause = null;
                Set(MaxPauseOption, usual);
                Set(UserTimeoutOption, 0);
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The kernel is older, or the connection has just ended.
        }
    }

    private void Set(int option, int milliseconds) =>
        socket.SetRawSocketOption((int)ProtocolType.Tcp, option, BitConverter.GetBytes(milliseconds));
}
