using System.Runtime.Serialization;
using Akka.Actor;
using CretoAkka.AkkaInternals;
using CretoAkka.Configuration;
using CretoAkka.Sockets.Direct;
using CretoAkka.Wire;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Transports;

/// <summary>
/// Carries the messages of sessions on the <see cref="DirectPaths"/> of the socket transport. Thread-safe.
/// </summary>
internal sealed class DirectStreams
{
    private readonly DirectPaths _paths;
    private readonly string _node;

    public DirectStreams(ExtendedActorSystem system, string node)
    {
        (_paths, _node) = (DirectPaths.Of(system), node);
        // An adapter may encrypt, delay or drop Akka's bytes, and must not be bypassed. Our filter admits all frames.
        _paths.IsEnabled = !RemoteProtection.HasOtherAdapters(system.Settings.Config)
            && RemoteSends.TryObserve(system, OnSentThroughAkka);
    }

    /// <summary>Sends a message on its sender's stream. Returns false if it must go through Akka.Remote.</summary>
    /// <param name="entryPoint">The entry point of the other node.</param>
    /// <param name="message">The message.</param>
    /// <param name="sender">The actor of the circuit.</param>
    /// <param name="compact">Null if frames must keep their full form.</param>
    public bool TryTell(IActorRef entryPoint, ISessionMessage message, IActorRef sender, CompactStream? compact = null)
    {
        // A session without answers sends hellos, so they repeat the steps that a starting peer may have missed.
        var repeats = message is Hello;
        if (_paths.To(entryPoint.Path.Address) is not { } path
            || path.StreamOf(sender.Path.Uid, repeats) is not { } stream)
            return false;
        if (stream.IsNew || repeats)
            entryPoint.Tell(new OpenStream(_node, stream.Token, stream.Number), sender);
        return compact is not null && message is Frame frame
            ? compact.TryWrite(path, stream, frame)
            : CompactStream.TryWriteFull(path, stream, message);
    }

    /// <summary>Opens a stream of another node, unless its connection has ended.</summary>
    /// <param name="stream">The request.</param>
    /// <param name="receive">Gets each message, on the connection's reader.</param>
    /// <param name="refuse">Gets the reason for each frame that cannot be read.</param>
    public void Open(OpenStream stream, Action<object> receive, Action<string> refuse)
    {
        var reader = new CompactReader();
        _paths.From(stream.Token)?.Open(stream.Stream, (frame, ref rented) =>
        {
            try
            {
                if (reader.Read(frame, ref rented) is { } message)
                    receive(message);
            }
            catch (SerializationException e)
            {
                refuse(e.Message);
            }
        });
    }

    private void OnSentThroughAkka(object message, Address node)
    {
        if (message is not ISessionMessage)
            _paths.To(node)?.OnPlainMessage();
    }
}

/// <summary>
/// Writes the frames of one session to its direct streams, in compact form if it can. Not thread-safe.
/// </summary>
internal sealed class CompactStream
{
    private readonly CompactWriter _writer = new();
    private (DirectWriter? Path, uint Stream) _last; // Where the last full frame went.

    public static bool TryWriteFull(DirectWriter path, DirectStream stream, ISessionMessage message)
    {
        var frame = new BareFrame(message);
        return path.TryWrite(stream.Number, frame.Length, frame, static (bytes, frame) => frame.WriteTo(bytes));
    }

    /// <inheritdoc cref="DirectWriter.TryWrite"/>
    public bool TryWrite(DirectWriter path, DirectStream stream, Frame frame)
    {
        if (_last == (path, stream.Number) && _writer.Prepare(frame) is { } length
            && path.TryWrite(stream.Number, length, (_writer, frame), static (to, m) => m._writer.WriteTo(to, m.frame)))
            return true;
        var isWritten = TryWriteFull(path, stream, frame);
        _writer.OnFull(isWritten ? frame : null);
        _last = (path, stream.Number);
        return isWritten;
    }
}
