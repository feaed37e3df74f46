// Starts three nodes in this process, and uses the register while they stop one by one. From the root of the
// repository:
//
//   dotnet run -c Release --project src/samples/Register

using Akka.Actor;
using CretoAkka;
using CretoAkka.Configuration;
using CretoAkka.Quorums;
using Register;

string[] names = ["node-1", "node-2", "node-3"];
var nodes = Array.ConvertAll(names, Start);
foreach (var (node, other) in from node in nodes from other in nodes where node != other select (node, other))
    PeerCircuits.Get(node).AddPeer(other.Name, $"{((ExtendedActorSystem)other).Provider.DefaultAddress}/user/replica");
var (one, two) = (new QuorumRegister(PeerCircuits.Get(nodes[0])), new QuorumRegister(PeerCircuits.Get(nodes[1])));

await one.WriteAsync("blue");
Console.WriteLine($"node-2 reads {await two.ReadAsync()}");

await nodes[2].Terminate();
await two.WriteAsync("red");
Console.WriteLine($"Without node-3, node-1 reads {await one.ReadAsync()}");

await nodes[1].Terminate();
try
{
    await one.ReadAsync();
}
catch (NoQuorumException e)
{
    Console.WriteLine($"Without node-2 either: {e.Message}");
}
await nodes[0].Terminate();

static ActorSystem Start(string name)
{
    var system = ActorSystem.Create(name, CretoConfiguration.Reference.WithText("""
        creto.quorum { fault-model = crash, members { node-1 = 1, node-2 = 1, node-3 = 1 } }
        akka { loglevel = OFF, actor.provider = remote, remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 } }
        """, "nodes").ToConfig());
    PeerCircuits.Get(system).AddPeer(name, system.ActorOf(Props.Create(() => new Replica()), "replica"));
    return system;
}
