using Akka.Actor;
using Akka.Remote.Transport;
using Google.Protobuf;

namespace CretoAkka.Benchmarks.Rounds;

/// <summary>A transport adapter that counts the frames which Akka.Remote writes in this process.</summary>
internal sealed class FrameCounter : ITransportAdapterProvider
{
    public const string Hocon =
        """
        akka.remote.adapters.counter = "CretoAkka.Benchmarks.Rounds.FrameCounter,CretoAkka.Benchmarks"
        akka.remote.dot-netty.tcp.applied-adapters = [counter]
        """;

    private static long _frames;

    public static long Frames => Interlocked.Read(ref _frames);

    public Transport Create(Transport wrappedTransport, ExtendedActorSystem system) => new Counting(wrappedTransport);

    private static async Task Connect<T>(Task<T> above, TaskCompletionSource<T> below, Func<T, T> wrap) =>
        below.SetResult(wrap(await above));

    private sealed class Counting : Transport
    {
        private readonly Transport _transport;

        public Counting(Transport transport) =>
            (_transport, System, Config) = (transport, transport.System, transport.Config);

        public override string SchemeIdentifier => _transport.SchemeIdentifier;

        public override long MaximumPayloadBytes => _transport.MaximumPayloadBytes;

        public override async Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
        {
            var (address, below) = await _transport.Listen();
            var above = new TaskCompletionSource<IAssociationEventListener>();
            _ = Connect(above.Task, below, listener => new Associations(listener));
            return (address, above);
        }

        public override bool IsResponsibleFor(Address remote) => _transport.IsResponsibleFor(remote);

        public override async Task<AssociationHandle> Associate(Address remoteAddress) =>
            new Handle(await _transport.Associate(remoteAddress));

        public override Task<bool> Shutdown() => _transport.Shutdown();
    }

    private sealed class Associations(IAssociationEventListener above) : IAssociationEventListener
    {
        public void Notify(IAssociationEvent ev) =>
            above.Notify(
                ev is InboundAssociation inbound ? new InboundAssociation(new Handle(inbound.Association)) : ev);
    }

    private sealed class Handle : AssociationHandle
    {
        private readonly AssociationHandle _handle;

        public Handle(AssociationHandle handle)
            : base(handle.LocalAddress, handle.RemoteAddress)
        {
            _handle = handle;
            _ = Connect(ReadHandlerSource.Task, handle.ReadHandlerSource, listener => listener);
        }

        public override bool Write(ByteString payload)
        {
            var isWritten = _handle.Write(payload);
            if (isWritten)
                Interlocked.Increment(ref _frames);
            return isWritten;
        }

#pragma warning disable CS0618, CS0672 // Akka.Remote still calls this obsolete method.
        public override void Disassociate() => _handle.Disassociate();
#pragma warning restore CS0618, CS0672
    }
}
