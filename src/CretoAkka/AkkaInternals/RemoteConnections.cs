using System.Net;
using Akka.Actor;

namespace CretoAkka.AkkaInternals;

/// <summary>Ends connections of Akka.Remote, on any transport.</summary>
internal static class RemoteConnections
{
    /// <summary>Ends the connection that this node has opened to an address, as if the network had reset it.</summary>
    /// <remarks>
    /// Akka's public way is a quarantine without a uid. That would also end the connection from that address, and lose
    /// its messages. So this method stops the actor that runs Akka's protocol on the one connection.
    /// </remarks>
    public static void Drop(ExtendedActorSystem system, Address address)
    {
        var name = WebUtility.UrlEncode($"://{address.HostPort()}-");
        var connections =
            from transports in LiveActor.ChildrenOf(system.SystemGuardian)
            where transports.Path.Name == "transports"
            from manager in LiveActor.ChildrenOf(transports)
            from connection in LiveActor.ChildrenOf(manager)
            where connection.Path.Name.StartsWith("akkaProtocol-", StringComparison.Ordinal)
            where connection.Path.Name.Contains(name, StringComparison.Ordinal)
            select connection;
        foreach (var connection in connections.ToList())
            system.Stop(connection);
    }
}
