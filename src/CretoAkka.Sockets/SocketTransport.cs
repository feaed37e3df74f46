using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote;
using Akka.Remote.Transport;
using Akka.Remote.Transport.DotNetty;
using CretoAkka.Sockets.Direct;

namespace CretoAkka.Sockets;

/// <summary>
/// A transport for Akka.Remote on .NET's own sockets, with the addresses, bytes and settings of the DotNetty transport.
/// It is CretoAkka's default. Without that library, set
/// <c>akka.remote.dot-netty.tcp.transport-class</c> to
/// <c>"CretoAkka.Sockets.SocketTransport, CretoAkka.Sockets"</c>. Thread-safe.
/// </summary>
/// <remarks>
/// <para>
/// <c>batching</c>, the worker pools, <c>enable-pooling</c>, the water marks of the write buffer and
/// <c>log-transport</c> have no effect. <c>transport-protocol = udp</c> and <c>enable-backwards-compatibility = on</c>
/// are refused. A certificate store or a folder works only through a <c>DotNettySslSetup</c>. Two nodes cannot listen
/// on one port, unless you write <c>tcp-reuse-addr = on</c>.
/// </para>
/// <para>
/// The transport dials every address of a host name in turn, and a silent address delays the next by 0.5 s. A TLS
/// handshake must finish within <c>connection-timeout</c>. If more than 256 incoming handshakes are unfinished, the
/// host with the most loses its oldest. A closing connection sends its remaining frames for up to
/// <c>akka.remote.flush-wait-on-shutdown</c>.
/// </para>
/// <para>
/// Like DotNetty, the transport does not limit the established connections, so allow the process at least 1,024 open
/// files. Put the chain into a PKCS #12 file too, or the start may wait for .NET to download the issuer. The
/// certificate of a <c>DotNettySslSetup</c> is renewed only through a <c>TlsCertificateSource</c>, and needs its
/// intermediates in <c>authority-file</c>.
/// </para>
/// </remarks>
[SuppressMessage("Design", "CA1001", Justification = "Akka calls Shutdown, and the token source has no timer.")]
public sealed class SocketTransport : Transport
{
    private readonly TransportSettings _settings;
    private readonly TimeProvider _time;
    private readonly TransportLog _log;
    private readonly SocketFactory _sockets;
    private readonly Dialler _dialler;
    private readonly PendingHandshakes _pending;
    private readonly Lazy<TlsHandshake>? _tls;
    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentDictionary<Task, bool> _running = [];
    private Address? _address;

    /// <summary>Creates the transport. Akka.Remote calls this constructor.</summary>
    /// <param name="system">The actor system.</param>
    /// <param name="config">The section <c>akka.remote.dot-netty.tcp</c>.</param>
    /// <exception cref="ConfigurationException">A setting is invalid.</exception>
    public SocketTransport(ActorSystem system, Config config)
        : this(system, config, TimeProvider.System)
    {
    }

    internal SocketTransport(ActorSystem system, Config config, TimeProvider time)
    {
        (System, Config, _time) = (system, config, time);
        _settings = TransportSettings.Read(system.Settings.Config, config);
        _log = new TransportLog(Logging.GetLogger(system, typeof(SocketTransport)), time);
        _sockets = new SocketFactory(_settings, _log.BufferIsRefused);
        _dialler = new Dialler(_sockets, time);
        _pending = new PendingHandshakes(_log);
        if (_settings.Ssl is { } ssl)
            _tls = new(() => StartTls(ssl));
        else if (_settings.AuthorityFile is not null)
            _log.SettingIsIgnored(TlsSettings.AuthorityKey, "enable-ssl is off");
        SchemeIdentifier = _tls is null ? "tcp" : "ssl.tcp";
        MaximumPayloadBytes = _settings.Framing.MaxLength;
        if (_settings.LogsTraffic)
            _log.TrafficIsNotLogged();
    }

    /// <inheritdoc/>
    public override async Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        // Thrown from the constructor, these errors would hide behind a TargetInvocationException.
        _settings.RefuseUnsupported();
        _ = _tls?.Value;
        var socket = await BindAsync().ConfigureAwait(false);
        var port = _settings.PublicPort ?? ((IPEndPoint)socket.LocalEndPoint!).Port;
        _address = AddressOf(_settings.PublicHostname, port);
        var listener = new TaskCompletionSource<IAssociationEventListener>(
            TaskCreationOptions.RunContinuationsAsynchronously);
        _ = TrackAsync(AcceptAsync(socket, listener.Task));
        return (_address, listener);
    }

    /// <inheritdoc/>
    public override bool IsResponsibleFor(Address remote) => true;

    /// <inheritdoc/>
    public override async Task<AssociationHandle> Associate(Address remoteAddress)
    {
        if (remoteAddress is not { Host: { } host, Port: { } port })
            throw new InvalidAssociationException($"The address {remoteAddress} needs a host and a port.");
        try
        {
            return await OpenAsync(remoteAddress, dials: true, deadline => _dialler.DialAsync(host, port, deadline))
                .ConfigureAwait(false);
        }
        catch (Exception e)
        {
            // No inner exception, because Akka would log its stack trace for each attempt.
            throw new InvalidAssociationException($"Cannot connect to {remoteAddress}: {e.Message}");
        }
    }

    /// <inheritdoc/>
    public override async Task<bool> Shutdown()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(_running.Keys).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return true;
    }

    /// <summary>Reads the settings and the certificates as a node without setups does, but opens no socket.</summary>
    /// <exception cref="ConfigurationException">The node would not start.</exception>
    internal static void Check(Config root)
    {
        var settings = TransportSettings.Read(root, root.GetConfig(TransportSettings.Section));
        settings.RefuseUnsupported();
        if (settings.Ssl is { } ssl)
            _ = new TlsCredentials(
                new TlsSettings(ssl, settings.AuthorityFile, setup: null),
                new TransportLog(NoLogger.Instance, TimeProvider.System));
    }

    private TlsHandshake StartTls(Config ssl)
    {
        var setup = System.Settings.Setup.Get<DotNettySslSetup>();
        var settings = new TlsSettings(ssl, _settings.AuthorityFile, setup.HasValue ? setup.Value : null);
        var credentials = new TlsCredentials(settings, _log);
        _ = TrackAsync(credentials.WatchAsync(_time, _stop.Token));
        return new TlsHandshake(settings, credentials, _log.Adapter);
    }

    private async Task<Socket> BindAsync()
    {
        try
        {
            return await _sockets.ListenAsync(_stop.Token).ConfigureAwait(false);
        }
        catch (SocketException e)
        {
            await _stop.CancelAsync().ConfigureAwait(false); // Ends the watch of the certificates.
            throw new RemoteTransportException(
                FormattableString.Invariant($"Cannot listen on {_settings.Hostname}:{_settings.Port}: {e.Message}"), e);
        }
    }

    private async Task AcceptAsync(Socket socket, Task<IAssociationEventListener> registration)
    {
        using (socket)
        {
            var listener = await registration.WaitAsync(_stop.Token).ConfigureAwait(false);
            await new AcceptLoop(_time, _log)
                .RunAsync(socket.AcceptAsync, accepted => ServeAsync(accepted, listener), _stop.Token)
                .ConfigureAwait(false);
        }
    }

    private async Task ServeAsync(Socket socket, IAssociationEventListener listener)
    {
        try
        {
            _sockets.Configure(socket);
            var peer = (IPEndPoint)socket.RemoteEndPoint!;
            if (_tls is not null)
                _pending.Add(peer.Address, socket);
            await Task.Yield(); // The handshake must not run on the accept loop.
            var address = AddressOf(peer.Address.ToString(), peer.Port);
            var connection = await OpenAsync(address, dials: false, _ => Task.FromResult(socket))
                .ConfigureAwait(false);
            _pending.Remove(socket);
            listener.Notify(new InboundAssociation(connection));
        }
        catch (Exception e)
        {
            if (!socket.SafeHandle.IsClosed) // Otherwise the cause is logged already, or the caller was a probe.
                _log.AcceptFailed(e);
            _pending.Remove(socket);
            socket.Dispose();
        }
    }

    private async Task<Connection> OpenAsync(Address peer, bool dials, Func<CancellationToken, Task<Socket>> connect)
    {
        var local = _address ?? throw new InvalidOperationException("The transport does not listen yet.");
        using var deadline = new CancellationTokenSource(_settings.ConnectionTimeout, _time);
        using var onStop = _stop.Token.Register(deadline.Cancel);
        var network = new NetworkStream(await connect(deadline.Token).ConfigureAwait(false), ownsSocket: true);
        try
        {
            var stream = _tls is null
                ? network
                : await _tls.Value.RunAsync(network, dials ? peer : null, deadline.Token).ConfigureAwait(false);
            var connection = new Connection(local, peer, network, stream, _settings);
            _ = TrackAsync(RunAsync(connection, network.Socket, dials));
            return connection;
        }
        catch (AuthenticationException e) when (!_stop.IsCancellationRequested)
        {
            _log.HandshakeFailed(peer, e.Message);
            throw;
        }
    }

    private async Task RunAsync(Connection connection, Socket socket, bool isDialled)
    {
        using var onStop = _stop.Token.Register(connection.Close);
        using var ended = new CancellationTokenSource();
        var watch = OperatingSystem.IsLinux() && _settings.AcknowledgementTimeout > TimeSpan.Zero
            ? new StallWatch(socket, _dialler, _settings, _time, _log).RunAsync(connection, isDialled, ended.Token)
            : Task.CompletedTask;
        var (paths, node) = (DirectPaths.Of(System), connection.RemoteAddress.WithProtocol($"akka.{SchemeIdentifier}"));
        connection.Direct = isDialled ? paths.AddDialled(node, connection) : paths.AddAccepted(connection, _log);
        await connection.RunAsync(_time, _log).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await ended.CancelAsync().ConfigureAwait(false);
        await paths.RemoveAsync(node, connection.Direct, WaitForAkkaAsync).ConfigureAwait(false);
        await watch.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private Task WaitForAkkaAsync() => Task.Delay(_settings.ConnectionTimeout, _time, _stop.Token);

    // Makes Shutdown wait for a task.
    private async Task TrackAsync(Task task)
    {
        _running[task] = true;
        await task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _running.TryRemove(task, out _);
    }

    private Address AddressOf(string host, int port)
    {
        if (IPAddress.TryParse(host, out var ip))
            host = ip.AddressFamily == AddressFamily.InterNetworkV6 ? $"[{ip.ToString()}]" : ip.ToString();
        return new Address(SchemeIdentifier, System.Name, host, port);
    }
}
