using Akka.Actor;
using CretoAkka.Sessions;

namespace CretoAkka.Tests.Support.Virtual;

/// <summary>Reads the log of a virtual network, and delivers messages that no node sent.</summary>
internal static class NetworkAccess
{
    extension(VirtualNetwork network)
    {
        /// <summary>Returns the log entries of one type on one node, in order.</summary>
        public IReadOnlyList<(TimeSpan At, T What)> LogOf<T>(string node) =>
            [.. network.Log.Where(l => l.Node == node && l.What is T).Select(l => (l.At, (T)l.What))];

        /// <summary>
        /// Delivers a message to a node, as if a peer named <c>b</c> had sent it. A message that is not an inbound
        /// session message goes to the node's circuit for <c>b</c>.
        /// </summary>
        public void Tell(string node, object message)
        {
            var at = network.Nodes[node];
            if (message is SessionProtocol.IInbound)
                at.Circuits.Supervisor.Tell(message, new RemoteSender(at, "b", ActorRefs.Nobody));
            else
                at.System.ActorSelection("/user/creto/circuit-b-*").Tell(message, ActorRefs.NoSender);
        }
    }
}
