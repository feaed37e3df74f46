using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;

namespace CretoAkka.Experiments.Proxies;

/// <summary>
/// Puts a proxy in front of every node, with a separate link for each direction between two nodes. A proxy per link
/// would not work, because an actor system has one address and rejects messages for any other. Callers are therefore
/// identified by their handshake. Thread-safe.
/// </summary>
internal sealed class LinkNetwork : IAsyncDisposable
{
    private readonly ImmutableDictionary<(string From, string To), DirectedLink> _links;
    private readonly ImmutableDictionary<string, LinkProxy> _proxies;
    private readonly Lock _lock = new();
    private readonly HashSet<string> _frozen = new(StringComparer.Ordinal);

    /// <summary>Opens the proxies; every link is perfect.</summary>
    /// <param name="nodes">The names of the nodes' actor systems.</param>
    /// <param name="seed">The seed for random frame loss.</param>
    /// <param name="maxFrames">How many frames each direction holds.</param>
    public LinkNetwork(IReadOnlyList<string> nodes, int seed, int maxFrames = DirectedLink.UsualFrames)
    {
        _links = (
            from f in Enumerable.Range(0, nodes.Count)
            from t in Enumerable.Range(0, nodes.Count)
            select ((nodes[f], nodes[t]), new DirectedLink(HashCode(seed, f, t)) { MaxFrames = maxFrames }))
            .ToImmutableDictionary(pair => pair.Item1, pair => pair.Item2);

        // The nodes' ports stay bound until all proxies listen. Otherwise, the kernel may hand one of them out twice.
        var reserved = nodes.ToDictionary(node => node, _ => BindFreePort());
        _proxies = nodes.ToImmutableDictionary(
            node => node,
            node => new LinkProxy(((IPEndPoint)reserved[node].LocalEndPoint!).Port, from => LinksOf(from, node)));
        foreach (var socket in reserved.Values)
            socket.Dispose();
    }

    /// <summary>One direction between two nodes.</summary>
    public DirectedLink this[string from, string to] => _links[(from, to)];

    /// <summary>The proxy's port, which other nodes connect to.</summary>
    public int PublicPort(string node) => _proxies[node].Port;

    /// <summary>The port on which a node must listen.</summary>
    public int Port(string node) => _proxies[node].TargetPort;

    /// <summary>Resets the connections between two nodes, whoever opened them.</summary>
    public void Reset(string one, string other)
    {
        _proxies[one].ResetFrom(other);
        _proxies[other].ResetFrom(one);
    }

    /// <summary>Stops all frames to and from a node without closing anything, as if its process were stopped.</summary>
    public void Freeze(string node)
    {
        lock (_lock)
        {
            _frozen.Add(node);
            foreach (var other in _proxies.Keys)
            {
                this[node, other].Freeze();
                this[other, node].Freeze();
            }
        }
    }

    /// <summary>Lets frames pass again between a node and all nodes that are not frozen.</summary>
    public void Thaw(string node)
    {
        lock (_lock)
        {
            _frozen.Remove(node);
            foreach (var other in _proxies.Keys.Where(other => !_frozen.Contains(other)))
            {
                this[node, other].Thaw();
                this[other, node].Thaw();
            }
        }
    }

    /// <summary>Simulates a dead process: resets all connections of a node, and refuses new ones to it.</summary>
    /// <remarks>
    /// The kernel does this for a real process. The sockets of an aborted actor system may linger, and their peers
    /// would wait for an answer.
    /// </remarks>
    public void Cut(string node)
    {
        _proxies[node].Refuse();
        foreach (var proxy in _proxies.Values)
            proxy.ResetFrom(node);
    }

    /// <summary>Accepts connections to a node again, and forwards them to its new port.</summary>
    public void Restore(string node, int port)
    {
        _proxies[node].MoveTo(port);
        _proxies[node].Admit();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var proxy in _proxies.Values)
            await proxy.DisposeAsync();
    }

    // An unknown caller is not part of this network, so it gets perfect links that cannot be impaired.
    private (DirectedLink There, DirectedLink Back) LinksOf(string? caller, string node) =>
        caller is not null && _links.TryGetValue((caller, node), out var there)
            ? (there, _links[(node, caller)])
            : (new DirectedLink(0), new DirectedLink(0));

    private static int HashCode(int seed, int from, int to) => unchecked((seed * 31 + from) * 31 + to);

    private static Socket BindFreePort()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        socket.Listen(); // Linux may share a port on which nobody listens.
        return socket;
    }
}
