using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using CretoAkka.Configuration;
using CretoAkka.Delivery.Tests.RandomFaults;

namespace CretoAkka.Delivery.Tests.Twins;

/// <summary>Three actor systems on real Akka.Remote. A subclass says how a node finds its peers.</summary>
/// <param name="defaults">The default settings, which each node's own settings override.</param>
/// <param name="layout">Which actors of other nodes are known, and how.</param>
internal abstract class Network(CretoConfiguration defaults, Layout layout)
{
    /// <summary>How long a wait for the network may take. It only turns a hang into a failure.</summary>
    protected static readonly TimeSpan Deadline = Await.Limit;

    // A later system may reuse the port of an earlier one. A unique name keeps out messages meant for the earlier
    // system.
    private readonly string _suffix = Guid.NewGuid().ToString("N")[..8];
    private readonly ConcurrentDictionary<char, ExtendedActorSystem> _alive = [];
    private readonly ConcurrentDictionary<(char From, ActorName To), IActorRef> _references = [];
    private Socket? _deadPort;

    /// <summary>All ordered pairs of living nodes.</summary>
    protected IEnumerable<(char From, char To)> Links =>
        from first in _alive.Keys from second in _alive.Keys where first != second select (first, second);

    public Layout Layout => layout;

    public bool IsAlive(char node) => _alive.ContainsKey(node);

    public IActorRef Find(char from, ActorName to) => _references[(from, to)];

    public async Task StartAsync(Func<ActorName, Props> props)
    {
        foreach (var node in ActorName.Nodes)
        {
            var system = _alive[node] = Create(node);
            foreach (var name in ActorName.AllOf(node))
                _references[(node, name)] = system.ActorOf(props(name), name.LocalName);
        }
        await Task.WhenAll(_references.Values.Select(actor => actor.Ask<ActorIdentity>(new Identify(0), Deadline)));
        OnStarted();
        await Task.WhenAll(Links.Select(async link =>
        {
            foreach (var actor in ActorName.KnownOf(link.To, layout))
            {
                var address = $"{_alive[link.To].Provider.DefaultAddress}/user/{actor.LocalName}";
                _references[(link.From, actor)] = await ConnectAsync(link.From, actor, address);
            }
        }));
    }

    public virtual async Task StopAsync(Death death)
    {
        _alive.Remove(death.Node, out var system);
        var port = system!.Provider.DefaultAddress.Port!.Value;
        await system.Terminate().WaitAsync(Deadline);
        _deadPort = Reserve(port);
    }

    public async Task StopAllAsync()
    {
        await Task.WhenAll(_alive.Values.Select(system => system.Terminate())).WaitAsync(Deadline);
        _deadPort?.Dispose();
    }

    /// <summary>Names the node of a message's sender, as the receiving node sees it.</summary>
    public abstract char NodeOf(IActorRef sender, char receiver);

    public virtual Task BeginRoundAsync() => Task.CompletedTask;

    /// <summary>Whether <see cref="Difference.BlockedReply"/> can have applied to a link in this round.</summary>
    public virtual bool WasBlocked(char from, char to) => false;

    /// <summary>Whether <see cref="Difference.DirectAsk"/> explains why an Ask over a link was refused.</summary>
    public virtual bool MayRefuse(char from, char to, CircuitOpenException refusal) => false;

    public virtual Task WaitUntilClosedAsync(char from, char to) => Task.CompletedTask;

    protected ActorSystem SystemOf(char node) => _alive[node];

    protected virtual void OnStarted()
    {
    }

    /// <summary>Returns a reference to an actor of another node, when the link works.</summary>
    protected abstract Task<IActorRef> ConnectAsync(char from, ActorName to, string address);

    // The survivors keep dialling the dead node. A socket that is bound and does not listen refuses them, and keeps the
    // port from being given to another test.
    private static Socket? Reserve(int port)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
            return socket;
        }
        catch (SocketException)
        {
            socket.Dispose(); // The operating system still holds the port for the connections that are closing.
            return null;
        }
    }

    private ExtendedActorSystem Create(char node)
    {
        var hocon = $$"""
            creto.node = "{{node}}"
            akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
            """;
        var config = defaults.WithText(hocon, "twin").ToConfig();
        return (ExtendedActorSystem)ActorSystem.Create($"{node}-{_suffix}", config);
    }
}
