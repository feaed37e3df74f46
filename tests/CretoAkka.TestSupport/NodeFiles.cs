using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text.RegularExpressions;

namespace CretoAkka.TestSupport;

/// <summary>Writes settings files for local nodes into a temporary folder, and gives each node a free port.</summary>
internal sealed class NodeFiles : IDisposable
{
    /// <summary>Settings with which the circuit to a peer that never answers opens within two seconds.</summary>
    public const string OpensSoon = "creto.circuit-breaker.adaptive-timeout.base-timeout = 1s";

    private static readonly ConcurrentDictionary<int, bool> UsedPorts = new();

    private readonly Dictionary<string, int> _ports = [];

    public string Folder { get; } = Directory.CreateTempSubdirectory("creto-samples-").FullName;

    public int PortOf(string node) => _ports.TryGetValue(node, out var port) ? port : _ports[node] = FreePort();

    /// <summary>Replaces the ports that the manual shows, which other tests may be using, by free ones.</summary>
    /// <remarks>It makes one pass, because a free port such as 25523 can contain a port that is shown.</remarks>
    public string WithFreePorts(string text) => Regex.Replace(
        text, @"\b(255|510)[123]\b", port => PortOf(port.Value).ToString(CultureInfo.InvariantCulture),
        RegexOptions.ExplicitCapture, Await.Limit);

    /// <summary>
    /// Writes the file of a node with one peer, and returns its path. <paramref name="more"/> is appended to it.
    /// </summary>
    public string Write(string node, string peer, string more = "", string protocol = "akka.tcp")
    {
        var path = Path.Combine(Folder, $"{node}.conf");
        File.WriteAllText(path, string.Create(CultureInfo.InvariantCulture, $$"""
            creto {
              node = "{{node}}"
              circuit-breaker {
                timeout = 1s
                peers { "{{peer}}" { address = "{{protocol}}://bare@127.0.0.1:{{PortOf(peer)}}/user/replica" } }
              }
            }
            akka {
              loglevel = WARNING
              actor.provider = remote
              remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{PortOf(node)}} }
            }
            {{more}}
            """));
        return path;
    }

    public void Dispose() => Directory.Delete(Folder, recursive: true);

    // The port is below the ephemeral range, so the operating system gives it to no other socket before the node binds
    // it.
    public static int FreePort()
    {
        while (true)
        {
            var port = RandomNumberGenerator.GetInt32(20_000, 32_000);
            if (UsedPorts.TryAdd(port, true) && IsFree(port))
                return port;
        }
    }

    private static bool IsFree(int port)
    {
        try
        {
            using var listener = new TcpListener(IPAddress.Any, port);
            listener.Start();
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
