using System.Collections.Concurrent;
using System.Globalization;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Event;

namespace CretoAkka.Sockets;

/// <summary>
/// The transport's log. Peers can provoke its warnings, so each appears once a minute for each host. Thread-safe.
/// </summary>
internal sealed class TransportLog(ILoggingAdapter log, TimeProvider time)
{
    private const int MaxWarningsPerInterval = 100;

    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly HashSet<(string? Host, string Cause)> _logged = [];
    private readonly ConcurrentDictionary<string, bool> _refusedBuffers = [];
    private long _intervalStart = time.GetTimestamp();

    /// <summary>The logger itself, which an application's validator gets.</summary>
    public ILoggingAdapter Adapter => log;

    public void HandshakeFailed(Address peer, string cause)
    {
        if (ShouldWarn(peer.Host, cause))
            log.Warning(
                "The TLS handshake with {Host}:{Port} failed, so the connection is closed: {Cause}. Check the "
                + "certificates and the ssl settings of both nodes",
                peer.Host, peer.Port, cause.TrimEnd('.'));
    }

    public void TooManyHandshakes(string host)
    {
        if (ShouldWarn(host, nameof(TooManyHandshakes)))
            log.Warning(
                "Too many TLS handshakes are unfinished, so the oldest from {Host} are closed. Block that host if it "
                + "is no peer",
                host);
    }

    /// <summary>Reports discarded frames. Healthy peers can reach the limit together, but none alone.</summary>
    public void TooManyHeldFrames(Address peer, bool exceedsWindow)
    {
        if (exceedsWindow && ShouldWarn(peer.Host, nameof(exceedsWindow)))
            log.Warning(
                "Dropped frames from {Host}, because more than a session's window of them wait for a message that "
                + "Akka.Remote has not delivered. Block that host if it is no peer",
                peer.Host);
        else if (!exceedsWindow && ShouldWarn(peer.Host, nameof(TooManyHeldFrames)))
            log.Info(
                "Dropped frames from {Host}, because too many of all hosts wait for messages that Akka.Remote has not "
                + "delivered yet. A peer sends them again",
                peer.Host);
    }

    public void ConnectionFailed(Address peer, Exception failure)
    {
        // Akka reports every lost connection itself, so an ordinary network error needs no second warning.
        if (failure is IOException or SocketException or ObjectDisposedException or TimeoutException)
            log.Debug("The connection with {Host}:{Port} has ended: {Cause}", peer.Host, peer.Port, failure.Message);
        else if (ShouldWarn(peer.Host, failure.GetType().Name))
            log.Warning(
                "Closed the connection with {Host}:{Port}: {Cause}. {Advice}",
                peer.Host, peer.Port, failure.Message.TrimEnd('.'),
                failure is OutOfMemoryException
                    ? "Give this node more memory"
                    : "Check that both nodes have the same maximum-frame-size, byte-order and enable-ssl");
    }

    public void NoAcknowledgement(Address peer, TimeSpan timeout)
    {
        if (ShouldWarn(peer.Host, nameof(NoAcknowledgement)))
            log.Warning(
                "Closed the connection with {Host}:{Port}, because that machine has acknowledged no packet for "
                + "{Seconds} s, although it accepts new connections. Check the firewalls on the way",
                peer.Host, peer.Port, timeout.TotalSeconds);
    }

    public void AcceptFailed(Exception failure)
    {
        if (ShouldWarn(null, failure.Message))
            log.Warning("Could not accept a connection, and will keep trying: {Cause}", failure.Message);
    }

    public void TrafficIsNotLogged() => log.Warning(
        "{Section}.log-transport has no effect on this transport. Use akka.remote.log-sent-messages and "
        + "log-received-messages",
        TransportSettings.Section);

    public void SettingIsIgnored(string key, string reason) =>
        log.Warning("{Section}.{Key} has no effect, because {Cause}", TransportSettings.Section, key, reason);

    public void BufferIsRefused(string key)
    {
        if (_refusedBuffers.TryAdd(key, true))
            SettingIsIgnored(key, "the operating system refuses that size. Lower it, or set it to 0b");
    }

    public void RenewalFailed(string cause) =>
        log.Warning("TLS keeps the last good certificates until this is corrected: {Cause}", cause);

    public void CertificateHasExpired(X509Certificate2 own) => log.Warning(
        "The certificate of this node, {Subject}, expired at {Expiry}, so peers will refuse new connections. Renew it",
        own.Subject, own.NotAfter.ToUniversalTime().ToString("u", CultureInfo.InvariantCulture));

    public void ChainIsRefused(X509Certificate2 own, string cause) => log.Warning(
        "The certificate chain of this node, {Subject}, {Cause}, so peers with the same authorities will refuse new "
        + "connections. Correct the certificate, its chain or the authorities",
        own.Subject, cause);

    private bool ShouldWarn(string? host, string cause)
    {
        lock (_lock)
        {
            if (time.GetElapsedTime(_intervalStart) >= Interval)
            {
                _intervalStart = time.GetTimestamp();
                _logged.Clear();
            }
            return _logged.Count < MaxWarningsPerInterval && _logged.Add((host, cause));
        }
    }
}
