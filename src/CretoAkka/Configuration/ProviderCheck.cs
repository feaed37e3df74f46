using Akka.Actor;
using Akka.Event;
using CretoAkka.Core;

namespace CretoAkka.Configuration;

/// <summary>Warns once if a peer needs Akka.Remote, but the actor system does not run it. Thread-safe.</summary>
internal sealed class ProviderCheck(ExtendedActorSystem system, ILoggingAdapter log)
{
    private readonly Once _once = new();

    /// <summary>Checks an address to which messages are about to go through Akka.</summary>
    public void Run(string address)
    {
        if (system.Provider.DefaultAddress.HasLocalScope && ActorPath.Parse(address).Address.HasGlobalScope
            && _once.IsFirst())
            log.Warning(
                "This node has peers with remote addresses, such as {Address}, but no remote provider. Set "
                + "akka.actor.provider = remote, or call WithRemoting in a host",
                Printable.Line(address));
    }
}
