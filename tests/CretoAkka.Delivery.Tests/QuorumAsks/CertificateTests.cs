using System.Security.Cryptography;
using Akka.Actor;
using CretoAkka.Delivery.Tests.Support;
using CretoAkka.Quorums;
using Recipes;

namespace CretoAkka.Delivery.Tests.QuorumAsks;

/// <summary>Four members sign blocks with the recipe. The liar c copies the signature of a, and d is slow.</summary>
public sealed class CertificateTests : TwoNodes
{
    [Fact]
    public void A_copied_signature_completes_no_certificate()
    {
        var keys = "abcd".ToDictionary(name => (PeerId)$"{name}", _ => ECDsa.Create(ECCurve.NamedCurves.nistP256));
        foreach (var name in keys.Keys)
        {
            var key = keys[name == "c" ? "a" : name];
            var node = Network.Start(
                name.Value,
                hocon: "creto.quorum.members { a = 1, b = 1, c = 1, d = 1 }",
                replica: _ => Act.On((block, context) => context.Sender.Tell(Certifier.Sign((Proposal)block, key))));
            node.Circuits.RegisterMessage<Proposal>();
            node.Circuits.RegisterMessage<SignedVote>();
        }
        Network.Introduce();
        Network.Wire("d", "a").Latency = Seconds(0.2);
        Pass(2);
        var certifier = new Certifier(
            A.Circuits, keys.ToDictionary(key => key.Key, key => key.Value.ExportSubjectPublicKeyInfo()));

        var certified = certifier.CertifyAsync(new([1]));
        Pass(1);
        Network.Nodes["d"].Kill();
        var uncertified = certifier.CertifyAsync(new([2]));
        Pass(11);

        Assert.Equal(["a", "b", "d"], Completed(certified).Keys.Select(signer => signer.Value).Order());
        Assert.Throws<NoQuorumException>(() => Completed(uncertified));
    }

    private static T Completed<T>(Task<T> call)
    {
        Assert.True(call.IsCompleted);
        return call.GetAwaiter().GetResult();
    }
}
