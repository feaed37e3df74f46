namespace CretoAkka.Delivery.Tests.Support;

/// <summary>Tests with the members a, b and c. Node a may cut off one of the others.</summary>
public abstract class ThreeMembers : TwoNodes
{
    protected const string Members = "creto.quorum { fault-model = crash, members { a = 1, b = 1, c = 1 } }";

    protected VirtualNode C => Network.Nodes["c"];

    protected void Fail(string peer, int times = 5)
    {
        for (var i = 0; i < times; i++)
            A.Circuits.RecordFailure(peer);
        Network.Settle();
    }
}
