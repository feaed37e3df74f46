using Akka.Actor;
using CretoAkka.Configuration;
using CretoAkka.Core.Queues;
using CretoAkka.Experiments.Proxies;

namespace CretoAkka.Benchmarks.Links;

/// <summary>A sender and a receiver at the two ends of the <see cref="DelayedLink"/>.</summary>
internal sealed class LinkedNodes(ActorSystem sender, ActorSystem receiver, IActorRef target, bool usesCircuit)
    : IAsyncDisposable
{
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    /// <summary>Starts both nodes, and waits until they are connected.</summary>
    /// <param name="usesCircuit">Whether messages go through a circuit, instead of a plain remote reference.</param>
    /// <param name="hocon">The settings of both nodes.</param>
    /// <param name="receive">Handles each message on the receiver.</param>
    public static async Task<LinkedNodes> StartAsync(bool usesCircuit, string hocon, Action<object> receive)
    {
        var sender = Start("a", DelayedLink.SenderPort, hocon);
        var receiver = Start("b", DelayedLink.ReceiverPort, hocon);
        var address = receiver.ActorOf(Props.Create(() => new Sink(receive)), "sink")
            .Path.ToStringWithAddress(receiver.Provider.DefaultAddress);
        var circuits = PeerCircuits.Get(sender);
        if (usesCircuit)
            circuits.AddPeer("b", address);
        var target = usesCircuit ? circuits.GetActor("b") : await sender.ActorSelection(address).ResolveOne(Limit);
        await target.Ask<string>("start", Limit);
        return new(sender, receiver, target, usesCircuit);
    }

    public ValueTask SendAsync(object message, MessageClass kind)
    {
        if (usesCircuit)
            return PeerCircuits.Get(sender).SendAsync("b", message, new MessageTraits { Class = kind });
        Tell(message);
        return ValueTask.CompletedTask;
    }

    public void Tell(object message) => target.Tell(message, ActorRefs.NoSender);

    /// <summary>Waits until the earlier messages have arrived, and stops both nodes.</summary>
    public async ValueTask DisposeAsync()
    {
        await target.Ask<string>("end", Limit);
        await Task.WhenAll(sender.Terminate(), receiver.Terminate());
    }

    private static ExtendedActorSystem Start(string name, int port, string hocon)
    {
        var text = $$"""
            {{hocon}}
            akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} }
            """;
        var system = ActorSystem.Create(name, CretoConfiguration.Reference.WithText(text, name).ToConfig());
        PeerCircuits.Get(system);
        return (ExtendedActorSystem)system;
    }

    private sealed class Sink : ReceiveActor
    {
        public Sink(Action<object> receive)
        {
            Receive<string>(text => Sender.Tell(text));
            ReceiveAny(receive);
        }
    }
}
