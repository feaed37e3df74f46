using System.Threading.Channels;
using Akka.Actor;
using Akka.Event;
using Akka.Remote.Transport;
using Google.Protobuf;

namespace CretoAkka.Sockets.Tests.Support;

/// <summary>A listening transport without Akka's protocol.</summary>
internal sealed class BareTransport(Transport transport, Address address) : IAssociationEventListener
{
    private readonly Channel<ConnectionEnd> _accepted = Channel.CreateUnbounded<ConnectionEnd>();

    public Transport Transport => transport;

    public Address Address => address;

    public required string[] StartWarnings { get; init; }

    /// <summary>The warnings after the start.</summary>
    public Recorder Log { get; } = new(transport.System, typeof(Warning));

    public void Notify(IAssociationEvent ev) => _accepted.Writer.TryWrite(new(((InboundAssociation)ev).Association));

    public Task<ConnectionEnd> AcceptAsync() => _accepted.Reader.ReadAsync().AsTask().WaitAsync(Await.Limit);

    public async Task<ConnectionEnd> DialAsync(Address peer) =>
        new(await transport.Associate(peer).WaitAsync(Await.Limit));

    /// <summary>Opens a connection, sends a frame each way, and returns both ends.</summary>
    public async Task<(ConnectionEnd Near, ConnectionEnd Far)> ConnectAsync(
        BareTransport listener, Address? through = null)
    {
        var (near, far) = (await DialAsync(through ?? listener.Address), await listener.AcceptAsync());

        // The listener sends first, because DotNetty can stall on a frame that arrives as its TLS handshake ends.
        await far.DeliversToAsync(near);
        await near.DeliversToAsync(far);
        return (near, far);
    }
}

/// <summary>One end of a connection, which keeps the frames that it receives.</summary>
internal sealed class ConnectionEnd : IHandleEventListener
{
    private readonly Channel<ByteString> _frames = Channel.CreateUnbounded<ByteString>();

    public ConnectionEnd(AssociationHandle handle) => (Handle = handle).ReadHandlerSource.SetResult(this);

    public AssociationHandle Handle { get; }

    /// <summary>Creates a payload of seeded random bytes.</summary>
    public static ByteString Payload(int length)
    {
        var bytes = new byte[length];
        new Random(length).NextBytes(bytes);
        return ByteString.CopyFrom(bytes);
    }

    public void Notify(IHandleEvent ev) =>
        _ = ev is InboundPayload frame ? _frames.Writer.TryWrite(frame.Payload) : _frames.Writer.TryComplete();

    public void Write(IEnumerable<ByteString> frames) => Assert.All(frames, frame => Assert.True(Handle.Write(frame)));

    public void Close() => Handle.Disassociate("the test", NoLogger.Instance);

    public Task DeliversToAsync(ConnectionEnd other, params int[] lengths)
    {
        var frames = lengths.DefaultIfEmpty(10).Select(Payload).ToList();
        Write(frames);
        return other.ReceivesAsync(frames);
    }

    public async Task ReceivesAsync(IEnumerable<ByteString> frames)
    {
        foreach (var expected in frames)
            Assert.True(expected == await ReceiveAsync(), "A frame has changed.");
    }

    public Task<ByteString> ReceiveAsync() => _frames.Reader.ReadAsync().AsTask().WaitAsync(Await.Limit);

    /// <summary>Waits for the end of the connection, and fails if a frame arrives first.</summary>
    public async Task EndsAsync() =>
        Assert.False(await _frames.Reader.WaitToReadAsync().AsTask().WaitAsync(Await.Limit));
}
