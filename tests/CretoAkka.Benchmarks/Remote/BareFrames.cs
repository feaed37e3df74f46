using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Serialization;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Benchmarks.Remote;

/// <summary>
/// Two plain actors that use the wire format of a session: its frames, its acknowledgements and an entry point under
/// <c>/temp</c>. They have no circuit, queue, window, markers or timers, check nothing, and keep no message.
/// </summary>
internal static class BareFrames
{
    private const int AckEvery = 32;
    private const ulong Nonce = ulong.MaxValue;
    private const long Incarnation = long.MaxValue;

    /// <summary>Starts both actors, and returns the one that takes messages for the target.</summary>
    public static IActorRef Start(ExtendedActorSystem sender, ExtendedActorSystem receiver, IActorRef target)
    {
        var entry = new EntryPoint(receiver.Provider, receiver.ActorOf(Props.Create(() => new Reader(target)), "reader"));
        receiver.Provider.RegisterTempActor(entry, entry.Path);
        var remote = sender.Provider.ResolveActorRef(entry.Path.ToStringWithAddress(receiver.Provider.DefaultAddress));
        var path = target.Path.ToStringWithoutAddress();
        return sender.ActorOf(Props.Create(() => new Writer(remote, path)), "writer");
    }

    // Sends each message at once, in a frame of its own.
    private sealed class Writer(IActorRef entryPoint, string target) : UntypedActor
    {
        private readonly Serialization _serialization = Context.System.Serialization;
        private readonly string _name = Context.System.Name;
        private long _sent;
        private long _lowest = 1;

        protected override void OnReceive(object message)
        {
            if (message is Acknowledged answer)
            {
                _lowest = answer.Acknowledgement.Highest + 1;
                return;
            }
            var payload = new Payloads.Payload(
                ++_sent, ProposalSerializer.Number, ProposalSerializer.ProposalManifest, _serialization.Serialize(message));
            entryPoint.Tell(new Frame(_name, Nonce, Incarnation, _lowest, 0, target, [payload]));
        }
    }

    private sealed class Reader(IActorRef target) : UntypedActor
    {
        private readonly Serialization _serialization = Context.System.Serialization;
        private readonly string _name = Context.System.Name;

        protected override void OnReceive(object message)
        {
            var payload = ((Frame)message).Payloads[0];
            target.Tell(_serialization.Deserialize(payload.Data.ToArray(), payload.Serializer, payload.Manifest));
            if (payload.Number % AckEvery == 0)
                Sender.Tell(new Acknowledged(_name, new(Nonce, Incarnation, 0, payload.Number, [], [])));
        }
    }

    [SuppressMessage("Design", "MA0097", Justification = "Akka orders references by their paths; nobody orders this one.")]
    private sealed class EntryPoint(IActorRefProvider provider, IActorRef reader) : MinimalActorRef
    {
        public override ActorPath Path { get; } = provider.TempContainer.Path / "bare";

        public override IActorRefProvider Provider => provider;

        protected override void TellInternal(object message, IActorRef sender) => reader.Tell(message, sender);
    }
}
