using CretoAkka.Authentication;
using CretoAkka.Core.Circuits;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Tests.Detours;

/// <summary>Members with detours and default timings. Node a sends numbers to b; c and d can be carriers.</summary>
public abstract class DetourNetworkTest : IDisposable
{
    protected const string On = "creto.session.detours = on\ncreto.quorum.fault-model = crash\n";

    private int _sent;

    protected VirtualNetwork Network { get; } = new() { Seed = 1 };

    protected VirtualNode A => Network.Nodes["a"];

    protected VirtualNode B => Network.Nodes["b"];

    protected string? Via => A.Circuits.GetPeers().Single(peer => peer.Peer == "b").Via?.Value;

    protected CircuitState State => A.Circuits.GetState("b");

    protected int Arrived => B.Received.Messages.OfType<int>().Count();

    public void Dispose()
    {
        Network.Dispose();
        GC.SuppressFinalize(this);
    }

    protected void Start(string names = "abc", bool withKeys = false, string hocon = "", Action? beforeMeeting = null)
    {
        if (withKeys)
        {
            var keys = names.ToDictionary(name => $"{name}", _ => Ed25519PeerAuthenticator.CreateKeyPair());
            Network.Authenticators = name => new Ed25519PeerAuthenticator(
                keys[name].PrivateKey, keys.ToDictionary(key => (PeerId)key.Key, key => key.Value.PublicKey));
        }
        foreach (var name in names)
            StartNode($"{name}", names, hocon);
        Network.Wire("a", "d").Latency = Seconds(0.025); // So that c answers first.
        beforeMeeting?.Invoke();
        Network.Introduce();
        Network.Pass(Seconds(3));
    }

    protected void StartNode(string name, string members = "abc", string hocon = "") =>
        Network.Start(name, hocon: On + hocon).Circuits.SetMembership(1, members.Select(member => (PeerId)$"{member}"));

    protected void Cut(string one = "a", string other = "b", bool isCut = true) =>
        Network.Wire(one, other).IsCut = Network.Wire(other, one).IsCut = isCut;

    /// <summary>Sends a number every 100 ms, and returns the longest time in which none arrived.</summary>
    protected TimeSpan Stream(double seconds)
    {
        var (last, arrived, gap) = (Network.Now, Arrived, TimeSpan.Zero);
        Network.Pass(Seconds(seconds), () =>
        {
            if (Network.Now.Milliseconds % 100 == 0)
                A.Circuits.Send("b", _sent++);
            gap = Network.Now - last > gap ? Network.Now - last : gap;
            if (Arrived > arrived)
                (last, arrived) = (Network.Now, Arrived);
        });
        return gap;
    }

    /// <summary>Cuts the link between a and b, and returns their carrier.</summary>
    protected string Detour()
    {
        Cut();
        Stream(2);
        return Assert.IsType<string>(Via);
    }

    protected void AssertAllArrived()
    {
        Network.Pass(Seconds(0.3));
        Assert.Equal(Enumerable.Range(0, _sent), B.Received.Messages.OfType<int>());
        Assert.All(Network.Nodes.Values, node => Assert.Empty(node.Errors));
    }

    /// <summary>Lets a carrier change the messages that it relays to a node, before it adds the hop's MAC.</summary>
    private protected void Lie(string carrier, string to, Func<Detoured, IEnumerable<object>> change) =>
        Network.Wire(carrier, to).Carries = message =>
            message is Detoured hop && hop.Source != carrier ? change(hop) : [message];
}
