using CretoAkka.Authentication;
using CretoAkka.Configuration;
using CretoAkka.Core.Quorums;
using CretoAkka.Sessions;

namespace CretoAkka.Tests.Support.Virtual;

/// <summary>Tests over a <see cref="VirtualNetwork"/> with members a, b, c and d. One may be Byzantine.</summary>
public abstract class FourMembersTest : VirtualNetworkTest
{
    protected static readonly string[] Names = ["a", "b", "c", "d"];

    private static readonly Dictionary<string, (byte[] PrivateKey, byte[] PublicKey)> Keys =
        Names.ToDictionary(name => name, _ => Ed25519PeerAuthenticator.CreateKeyPair());

    private protected void StartMembers(
        bool hasKeys = true,
        Func<SessionSettings, SessionSettings>? session = null,
        Action<VirtualNode>? started = null,
        FaultModel model = FaultModel.Byzantine)
    {
        if (hasKeys)
            Network.Authenticators = static name => new Ed25519PeerAuthenticator(
                Keys[name].PrivateKey, Names.ToDictionary(n => (PeerId)n, n => Keys[n].PublicKey));
        foreach (var name in Names)
        {
            var settings = With(session ?? (static s => s));
            var node = Network.Start(name, settings with { Quorum = settings.Quorum with { FaultModel = model } });
            node.Circuits.SetMembership(1, Names.Select(n => (PeerId)n));
            started?.Invoke(node);
        }
        Network.Introduce();
    }

    /// <summary>Makes a member send a report, regardless of the state of its circuits.</summary>
    /// <param name="author">The member that sends the report.</param>
    /// <param name="to">The member that receives it.</param>
    /// <param name="failing">The members reported as failing. An empty list withdraws the earlier report.</param>
    private protected void Report(string author, string to, params string[] failing) =>
        Network.Nodes[author].Circuits.GetActor(to).Tell(
            new MemberReports.SendReport("a", 1, !failing.Contains("a"), [.. failing]), null);
}
