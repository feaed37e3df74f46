using CretoAkka.Authentication;
using CretoAkka.Configuration;
using CretoAkka.Core.Quorums;
using CretoAkka.Sessions;

namespace CretoAkka.Tests.Support.Virtual;

/// <summary>Tests over a <see cref="VirtualNetwork"/> with the members a, b, c and d, of which one may lie.</summary>
public abstract class FourMembersTest : VirtualNetworkTest
{
    protected static readonly string[] Names = ["a", "b", "c", "d"];

    private static readonly Dictionary<string, (byte[] PrivateKey, byte[] PublicKey)> Keys =
        Names.ToDictionary(name => name, _ => Ed25519PeerAuthenticator.CreateKeyPair());

    /// <summary>Starts the members.</summary>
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

    /// <summary>Lets a member report, whatever its circuits are.</summary>
    /// <param name="author">The member.</param>
    /// <param name="to">The member that it tells.</param>
    /// <param name="failing">The members that it names. None: it withdraws what it reported.</param>
    private protected void Report(string author, string to, params string[] failing) =>
        Network.Nodes[author].Circuits.GetActor(to).Tell(
            new MemberReports.SendReport("a", 1, !failing.Contains("a"), [.. failing]), null);
}
