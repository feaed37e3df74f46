using CretoAkka.Testing;

namespace CretoAkka.TestSupport.Dashboard;

/// <summary>Three members, of which node-1 can reach node-3 only through node-2.</summary>
internal static class CutTriangle
{
    public static VirtualNetwork Start(string hocon = "", int? seed = 1)
    {
        var network = new VirtualNetwork
        {
            Seed = seed,
            Hocon = "creto { session.detours = on, quorum.fault-model = crash }\n" + hocon
        };
        PeerId[] members = ["node-1", "node-2", "node-3"];
        foreach (var member in members)
            network.Start(member.Value).Circuits.SetMembership(1, members);
        network.Wire("node-1", "node-3").IsCut = true;
        network.Introduce();
        network.Pass(TimeSpan.FromSeconds(2));
        return network;
    }
}
