using System.Net.Sockets;
using Akka.Actor;

namespace CretoAkka.Sockets;

/// <summary>Watches a connection for packets that the peer's machine does not acknowledge. Linux only.</summary>
/// <remarks>
/// Silence alone may be an outage, in which TCP loses nothing. A firewall has forgotten the connection only if TCP's
/// attempts keep failing while new connections open.
/// </remarks>
internal sealed class StallWatch(
    Socket socket, Dialler dialler, TransportSettings settings, TimeProvider time, TransportLog log)
{
    // One attempt may be lost by chance, or may have begun before the outage ended.
    private const int AttemptsBesideTrials = 2;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    /// <summary>Watches until the token is cancelled, or until it has closed the connection.</summary>
    /// <param name="connection">The connection on the socket.</param>
    /// <param name="isDialled">Whether this node has opened it. The other end knows no address to try.</param>
    /// <param name="ended">Is cancelled when the connection has ended.</param>
    public async Task RunAsync(Connection connection, bool isDialled, CancellationToken ended)
    {
        var (pauses, peer) = (new ResendPauses(socket), connection.RemoteAddress);
        int? attemptsAtFirstTrial = null; // Of an unbroken row of trials that have connected.
        using var timer = new PeriodicTimer(CheckInterval, time);
        while (await timer.WaitForNextTickAsync(ended).ConfigureAwait(false))
        {
            var before = TcpInfo.Of(socket);
            pauses.Shorten(before is { IsStalled: true, Probes: 0 });
            var connects = isDialled && before.IsStalled && await ConnectsAsync(peer, ended).ConfigureAwait(false);
            var after = connects ? TcpInfo.Of(socket) : default;
            attemptsAtFirstTrial = after.IsStalled ? attemptsAtFirstTrial ?? after.Attempts : null;
            if (before.Attempts >= attemptsAtFirstTrial + AttemptsBesideTrials
                && after.IsUnacknowledgedFor(settings.AcknowledgementTimeout))
            {
                log.NoAcknowledgement(peer, settings.AcknowledgementTimeout);
                connection.Close();
                return;
            }
        }
    }

    // The trial sends no byte, like the probe of a load balancer.
    private async Task<bool> ConnectsAsync(Address peer, CancellationToken ended)
    {
        using var deadline = new CancellationTokenSource(settings.ConnectionTimeout, time);
        using var onEnd = ended.Register(deadline.Cancel);
        try
        {
            (await dialler.DialAsync(peer.Host!, peer.Port!.Value, deadline.Token).ConfigureAwait(false)).Dispose();
            return true;
        }
        catch (Exception e) when (e is SocketException or TimeoutException)
        {
            return false;
        }
    }
}
