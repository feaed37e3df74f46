using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Remote.Transport;
using CretoAkka.Transports;

namespace CretoAkka.Sessions;

/// <summary>
/// Filters messages from other nodes before Akka.Remote deserializes them, so that no remote message can stop an actor.
/// Without this filter, a single <see cref="Kill"/> stops an actor, even if <c>akka.remote.untrusted-mode</c> is on.
/// </summary>
/// <remarks>
/// <para>
/// Akka.Remote creates the filter from this configuration. The type name must not contain a space:
/// <code>
/// akka.remote {
///   untrusted-mode = on
///   adapters.creto = "CretoAkka.Sessions.RemoteFilter,CretoAkka"
///   dot-netty.tcp.applied-adapters = ["creto"]
/// }
/// </code>
/// </para>
/// <para>
/// The filter allows session messages and Akka.Cluster's internal messages. It also allows replies to an <c>Ask</c> and
/// messages for the actors in <c>akka.remote.trusted-selection-paths</c>, if they use one of the application's own
/// serializers or are bytes, text or numbers. Everything else is refused: messages that control actors, remote
/// deployment, remote death watch, and the output of Akka's general-purpose serializers, which instantiate any type
/// that the bytes name.
/// </para>
/// <para>
/// Akka numbers the temporary actors of <c>Ask</c>, so another node can guess one and answer a plain <c>Ask</c>. A node
/// that watches an actor of this node repeats the refused message, and finally quarantines this node.
/// </para>
/// </remarks>
public sealed class RemoteFilter : ITransportAdapterProvider
{
    private static readonly ConditionalWeakTable<ActorSystem, RemoteFilter> Protected = [];

    /// <inheritdoc/>
    public Transport Create(Transport wrappedTransport, ExtendedActorSystem system)
    {
        Protected.AddOrUpdate(system, this);
        return new FilteredTransport(wrappedTransport, new InboundRules(system));
    }

    /// <summary>Returns whether Akka.Remote has created the filter for an actor system.</summary>
    internal static bool Protects(ActorSystem system) => Protected.TryGetValue(system, out _);

    /// <summary>Wraps a transport, and filters only incoming messages. Addresses stay the same.</summary>
    private sealed class FilteredTransport : Transport
    {
        private readonly Transport _transport;
        private readonly InboundRules _rules;

        public FilteredTransport(Transport transport, InboundRules rules)
        {
            _transport = transport;
            _rules = rules;
            System = transport.System;
            Config = transport.Config;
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

#pragma warning disable CS0618, CS0672 // Akka.Remote still calls this obsolete method.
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

    // The wrapped transport asks for a listener before Akka.Remote has registered one. So the wrapped transport gets
    // the filtering listener later, as soon as Akka.Remote's listener exists.
    private static void Connect<T>(Task<T> above, TaskCompletionSource<T> below, Func<T, T> wrap) =>
        _ = above.ContinueWith(
            listening => below.TrySetResult(wrap(listening.Result)),
            CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously | TaskContinuationOptions.OnlyOnRanToCompletion,
            TaskScheduler.Default);
}
