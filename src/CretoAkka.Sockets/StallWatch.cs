using System.Net.Sockets;
using Akka.Actor;

namespace CretoAkka.Sockets;

/// <summary>Watches a connection for packets that the peer's machine does not acknowledge. Linux only.</summary>
internal sealed class StallWatch(
    Socket socket, Dialler dialler, TransportSettings settings, TimeProvider time, TransportLog log)
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    /// <summary>Watches until the token is cancelled, or until it has closed the connection.</summary>
    /// <param name="connection">The connection on the socket.</param>
    /// <param name="isDialled">Whether this node has opened it. The other end knows no address to try.</param>
    /// <param name="ended">Is cancelled when the connection has ended.</param>
    public async Task RunAsync(Connection connection, bool isDialled, CancellationToken ended)
    {
        var (pauses, peer) = (new ResendPauses(socket), connection.RemoteAddress);
        var evidence = new StallEvidence(settings.AcknowledgementTimeout);
        using var timer = new PeriodicTimer(CheckInterval, time);
        while (await timer.WaitForNextTickAsync(ended).ConfigureAwait(false))
        {
            var before = TcpInfo.Of(socket);
            pauses.Shorten(before is { IsStalled: true, Probes: 0 });
            var connects = isDialled && before.IsStalled && await ConnectsAsync(peer, ended).ConfigureAwait(false);
            if (evidence.Add(before, after: connects ? TcpInfo.Of(socket) : default))
            {
                log.NoAcknowledgement(peer, settings.AcknowledgementTimeout);
                connection.Close();
                return;
            }
        }
    }

    // The trial sends no byte, like the probe of a load balancer. A peer on DotNetty with TLS logs it as malicious.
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

/// <summary>Decides whether a firewall has forgotten a connection.</summary>
/// <remarks>
/// Silence alone may be an outage, in which TCP loses nothing. A firewall has forgotten the connection only if TCP's
/// attempts keep failing while new connections open.
/// </remarks>
internal sealed class StallEvidence(TimeSpan timeout)
{
    // One attempt may be lost by chance, or may have begun before the outage ended.
    private const int AttemptsBesideTrials = 2;

    private int? _attemptsAtFirstTrial; // Of an unbroken row of trials that have connected.

    /// <summary>Adds one check, and returns whether the connection is forgotten.</summary>
    /// <param name="before">The state of the connection at the check.</param>
    /// <param name="after">Its state after a trial connection has opened. Empty if none has.</param>
    public bool Add(TcpInfo before, TcpInfo after)
    {
        _attemptsAtFirstTrial = after.IsStalled ? _attemptsAtFirstTrial ?? after.Attempts : null;
        return before.Attempts >= _attemptsAtFirstTrial + AttemptsBesideTrials && after.IsUnacknowledgedFor(timeout);
    }
}
