using Akka.Actor;
using CretoAkka.AkkaInternals;
using CretoAkka.Logs;
using CretoAkka.Wire;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Transports;

/// <summary>
/// Carries the session of one peer over connections that the application provides, using one connection at a time.
/// Each message is a <see cref="BareFrame"/>. Thread-safe.
/// </summary>
internal sealed class ConnectionTransport : IPeerTransport
{
    // A replaced connection is kept as a fallback in case the current connection closes. The number of fallbacks is
    // limited, because the application might never disconnect them.
    private const int MaxReplaced = 3;

    private readonly Lock _changing = new();
    private readonly Lock _sending = new(); // An acknowledgement may come from the thread of a timer.
    private readonly List<IPeerConnection> _replaced = [];
    private readonly MessageLog _log;
    private readonly PeerId _peer;
    private readonly IActorRef _answers;
    private volatile IPeerConnection? _connection;
    private volatile string _target;
    private long _number;

    public ConnectionTransport(
        ExtendedActorSystem system, MessageLog log, PeerId peer, string target, IPeerConnection? connection)
    {
        (_log, _peer, _target, _connection) = (log, peer, target, connection);
        _answers = new AnswerRef(this, system.Provider);
    }

    /// <inheritdoc/>
    public string Target => _target;

    /// <inheritdoc/>
    public bool IsUp => _connection is not null;

    /// <inheritdoc/>
    public long Connection => Volatile.Read(ref _number);

    /// <summary>Uses another connection from now on.</summary>
    /// <returns>This transport.</returns>
    public ConnectionTransport Use(string target, IPeerConnection connection)
    {
        lock (_changing)
        {
            _replaced.Remove(connection);
            if (_connection is { } before && before != connection)
                _replaced.Add(before);
            if (_replaced.Count > MaxReplaced)
                _replaced.RemoveAt(0);
            Interlocked.Increment(ref _number);
            _target = target;
            _connection = connection;
        }
        return this;
    }

    /// <summary>
    /// Removes a connection. If that connection was in use, the transport falls back to the most recently replaced
    /// connection that is still open.
    /// </summary>
    /// <returns>Whether the removed connection was in use.</returns>
    public bool TryClose(IPeerConnection connection)
    {
        lock (_changing)
        {
            _replaced.Remove(connection);
            if (_connection != connection)
                return false;
            if (_replaced is not [.., var latest])
            {
                _connection = null;
                return true;
            }
            _replaced.Remove(latest);
            Interlocked.Increment(ref _number);
            _connection = latest;
            return true;
        }
    }

    /// <inheritdoc/>
    public bool LeadsTo(IActorRef sender) => ReferenceEquals(sender, _answers);

    /// <inheritdoc/>
    public void Tell(IInbound message, IActorRef sender) => Send(message);

    /// <inheritdoc/>
    public void TellPlain(object payload, IActorRef sender) =>
        throw new InvalidOperationException("A peer with a connection has a session.");

    /// <inheritdoc/>
    public void MoveTo(string address) =>
        throw new InvalidOperationException("A peer with a connection has no address.");

    /// <inheritdoc/>
    public void Resolve()
    {
        // There is nothing to resolve: the application connects again.
    }

    /// <summary>
    /// Asks the application to close the current connection, because the peer has stopped answering on it.
    /// </summary>
    public void RequestClose()
    {
        if (_connection is not { } connection)
            return;
        _log.Sessions.SilentConnection(_peer);
        try
        {
            connection.RequestClose();
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            _log.Disconnected(_peer, e.Message);
            TryClose(connection);
        }
    }

    /// <summary>
    /// Deserializes a frame from the peer, and passes the message to the actor of the peer's circuit.
    /// </summary>
    /// <returns>False if the frame is unreadable, or names another peer as its sender.</returns>
    public bool Receive(ReadOnlySpan<byte> frame, IActorRef circuit)
    {
        if (Read(frame, out var flaw) is not { } message)
        {
            _log.Inbound.NotRead(_peer, "frame", flaw);
            return false;
        }
        if (message.From != _peer.Value)
        {
            _log.Inbound.NotRead(_peer, "frame", $"it has the name of another peer, '{message.From}'");
            return false;
        }
        circuit.Tell(message, _answers);
        return true;
    }

    // If there is no connection, the message is dropped. The session treats that as network loss and retransmits.
    private void Send(ISessionMessage message)
    {
        if (_connection is not { } connection)
            return;
        try
        {
            var frame = Write(message);
            lock (_sending)
                connection.Send(frame);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            _log.Disconnected(_peer, e.Message);
            TryClose(connection);
        }
    }

    private static byte[] Write(ISessionMessage message)
    {
        var frame = new BareFrame(message);
        var bytes = GC.AllocateUninitializedArray<byte>(frame.Length);
        frame.WriteTo(bytes);
        return bytes;
    }

    private static ISessionMessage? Read(ReadOnlySpan<byte> frame, out string flaw)
    {
        flaw = "it is damaged, or not a frame of a session";
        try
        {
            var (manifest, start) = BareFrame.HeaderOf(frame);
            return CretoSerializer.ReadBorrowed(frame[start..], manifest) as ISessionMessage;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            flaw = e.Message; // Bytes from the network may be invalid, so report the error instead of throwing.
            return null;
        }
    }

    /// <summary>
    /// The Akka sender of the frames that arrive from the peer. An answer that is told to this reference is sent over
    /// the current connection.
    /// </summary>
    private sealed class AnswerRef(ConnectionTransport transport, IActorRefProvider provider)
        : DirectActorRef(provider.TempPath(), provider)
    {
        protected override void TellInternal(object message, IActorRef sender)
        {
            if (message is ISessionMessage answer)
                transport.Send(answer);
        }
    }
}
