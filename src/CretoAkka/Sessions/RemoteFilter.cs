using Akka.Actor;
using Akka.Remote.Transport;

namespace CretoAkka.Sessions;

/// <summary>
/// Refuses messages of other nodes before Akka.Remote reads them, so that none of them can end an actor. Without it a
/// single <see cref="Kill"/> does, also where <c>akka.remote.untrusted-mode</c> is on.
/// </summary>
/// <remarks>
/// <para>
/// Akka.Remote makes it, if the configuration says so, without a space in the name of the type:
/// <code>
/// akka.remote {
///   untrusted-mode = on
///   adapters.creto = "CretoAkka.Sessions.RemoteFilter,CretoAkka"
///   dot-netty.tcp.applied-adapters = ["creto"]
/// }
/// </code>
/// </para>
/// <para>
/// It lets in: sessions; messages with a serializer of the application's own, or of bytes, text and numbers, for actors
/// that <c>akka.remote.trusted-selection-paths</c> names, and answers to questions; and what Akka.Cluster tells itself.
/// It refuses all else: messages that act on actors, remote deployment and death watch, and whatever Akka's own
/// serializers write, which make any type that the bytes name.
/// </para>
/// </remarks>
public sealed class RemoteFilter : ITransportAdapterProvider
{
    /// <inheritdoc/>
    public Transport Create(Transport wrappedTransport, ExtendedActorSystem system) =>
        new FilteredTransport(wrappedTransport, new InboundRules(system));

    /// <summary>Wraps a transport, and filters only incoming messages. Addresses stay the same.</summary>
    private sealed class FilteredTransport : Transport
    {
        private readonly Transport _transport;
        private readonly InboundRules _rules;

        public FilteredTransport(Transport transport, InboundRules rules)
        {
            (_transport, _rules) = (transport, rules);
            (System, Config) = (transport.System, transport.Config);
        }

        public override string SchemeIdentifier => _transport.SchemeIdentifier;

        public override long MaximumPayloadBytes => _transport.MaximumPayloadBytes;

        public override async Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
        {
            var (address, below) = await _transport.Listen().ConfigureAwait(false);
            var above = new TaskCompletionSource<IAssociationEventListener>();
            Connect(above.Task, below, listener => new Associations(listener, _rules));
            return (address, above);
        }

        public override bool IsResponsibleFor(Address remote) => _transport.IsResponsibleFor(remote);

        public override async Task<AssociationHandle> Associate(Address remoteAddress) =>
            new FilteredHandle(await _transport.Associate(remoteAddress).ConfigureAwait(false), _rules);

        public override Task<bool> Shutdown() => _transport.Shutdown();

        public override Task<bool> ManagementCommand(object message) => _transport.ManagementCommand(message);
    }

    private sealed class FilteredHandle : AssociationHandle
    {
        private readonly AssociationHandle _handle;

        public FilteredHandle(AssociationHandle handle, InboundRules rules)
            : base(handle.LocalAddress, handle.RemoteAddress)
        {
            _handle = handle;
            Connect(
                ReadHandlerSource.Task, handle.ReadHandlerSource,
                listener => new Messages(listener, rules, handle.RemoteAddress));
        }

        public override bool Write(Google.Protobuf.ByteString payload) => _handle.Write(payload);

#pragma warning disable CS0618, CS0672 // Akka.Remote still calls it.
        public override void Disassociate() => _handle.Disassociate();
#pragma warning restore CS0618, CS0672
    }

    private sealed class Associations(IAssociationEventListener above, InboundRules rules) : IAssociationEventListener
    {
        public void Notify(IAssociationEvent ev) => above.Notify(ev is InboundAssociation inbound
            ? new InboundAssociation(new FilteredHandle(inbound.Association, rules))
            : ev);
    }

    private sealed class Messages(IHandleEventListener above, InboundRules rules, Address from) : IHandleEventListener
    {
        public void Notify(IHandleEvent ev)
        {
            if (ev is not InboundPayload inbound || rules.Admit(inbound.Payload.Span, from))
                above.Notify(ev);
        }
    }

    // The wrapped transport asks for a listener before Akka.Remote has registered its own.
    private static void Connect<T>(Task<T> above, TaskCompletionSource<T> below, Func<T, T> wrap) =>
        _ = above.ContinueWith(
            listening => below.TrySetResult(wrap(listening.Result)),
            CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously | TaskContinuationOptions.OnlyOnRanToCompletion,
            TaskScheduler.Default);
}
