using CretoAkka.Authentication;
using CretoAkka.TestSupport;

namespace CretoAkka.Rivals;

/// <summary>The nodes of one row, on loopback. Node 0 leads.</summary>
/// <param name="Row">The name of the row.</param>
/// <param name="Ports">The port of each node.</param>
/// <param name="Folder">Holds the keys and the certificates of all nodes.</param>
internal sealed record Cluster(string Row, int[] Ports, string Folder)
{
    public static string NameOf(int node) => $"n{node}";

    public IEnumerable<int> Nodes() => Enumerable.Range(0, Ports.Length);

    public IEnumerable<int> Followers() => Nodes().Skip(1);

    public void CreateCredentials()
    {
        using var authority = new Authority(Folder);
        foreach (var node in Nodes())
        {
            var (privateKey, publicKey) = Ed25519PeerAuthenticator.CreateKeyPair();
            File.WriteAllBytes(FileOf(node, "key"), privateKey);
            File.WriteAllBytes(FileOf(node, "pub"), publicKey);
            File.WriteAllLines(FileOf(node, "conf"), [authority.Trust, authority.Issue(NameOf(node), "127.0.0.1")]);
        }
    }

    public Ed25519PeerAuthenticator KeysOf(int node) => new(
        File.ReadAllBytes(FileOf(node, "key")),
        Nodes().ToDictionary(peer => (PeerId)NameOf(peer), peer => File.ReadAllBytes(FileOf(peer, "pub"))));

    public string TlsOf(int node) =>
        $"akka.remote.dot-netty.tcp.enable-ssl = on\n{File.ReadAllText(FileOf(node, "conf"))}";

    private string FileOf(int node, string kind) => Path.Combine(Folder, $"{NameOf(node)}.{kind}");
}
