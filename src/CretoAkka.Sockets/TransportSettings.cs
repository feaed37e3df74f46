using System.Net.Sockets;
using Akka.Configuration;

namespace CretoAkka.Sockets;

/// <summary>The section <c>akka.remote.dot-netty.tcp</c>, read as the DotNetty transport reads it. Immutable.</summary>
internal sealed class TransportSettings(Config root, Config tcp)
{
    public const string Section = "akka.remote.dot-netty.tcp";

    private const int MinFrameSize = 32_000;

    private readonly string? _unsupported =
        !"tcp".Equals(tcp.GetString("transport-protocol", "tcp"), StringComparison.OrdinalIgnoreCase)
            ? "transport-protocol"
            : Switch(tcp, "enable-backwards-compatibility") ? "enable-backwards-compatibility" : null;

    public string Hostname { get; } = Text(tcp, "hostname") ?? "0.0.0.0";

    public int Port { get; } = Number(tcp, "port", 2552);

    public string PublicHostname { get; } = Text(tcp, "public-hostname") ?? Text(tcp, "hostname") ?? "0.0.0.0";

    /// <summary>The port that peers dial, or null if they dial the port that this node listens on.</summary>
    public int? PublicPort { get; } = Number(tcp, "public-port", 0) is > 0 and var port ? port : null;

    /// <summary>The address family to which host names are resolved.</summary>
    public AddressFamily DnsFamily { get; } =
        Switch(tcp, "dns-use-ipv6") ? AddressFamily.InterNetworkV6 : AddressFamily.InterNetwork;

    /// <summary>Whether all sockets use <see cref="DnsFamily"/>.</summary>
    public bool EnforcesFamily { get; } = Switch(tcp, "enforce-ip-family");

    public int Backlog { get; } = Number(tcp, "backlog", 4096);

    public bool NoDelay { get; } = Switch(tcp, "tcp-nodelay", true);

    public bool KeepAlive { get; } = Switch(tcp, "tcp-keepalive", true);

    /// <summary>Whether other processes may listen on the same port. A restart does not need that.</summary>
    public bool SharesPort { get; } =
        string.Equals(tcp.GetString("tcp-reuse-addr"), "on", StringComparison.OrdinalIgnoreCase);

    /// <summary>The size of a socket's send buffer, or null for the operating system's default.</summary>
    public int? SendBufferSize { get; } = Size(tcp, "send-buffer-size");

    /// <summary>The size of a socket's receive buffer, or null for the operating system's default.</summary>
    public int? ReceiveBufferSize { get; } = Size(tcp, "receive-buffer-size");

    /// <summary>How long it may take to open a connection, including the TLS handshake.</summary>
    public TimeSpan ConnectionTimeout { get; } = Duration(tcp, "connection-timeout", TimeSpan.FromSeconds(15));

    /// <summary>How long the peer's machine may leave packets unacknowledged. Zero means no limit.</summary>
    public TimeSpan AcknowledgementTimeout { get; } = Duration(tcp, "acknowledgement-timeout", TimeSpan.Zero);

    /// <summary>How long a closing connection may take to send its remaining frames.</summary>
    public TimeSpan CloseTimeout { get; } =
        root.GetTimeSpan("akka.remote.flush-wait-on-shutdown", TimeSpan.FromSeconds(2));

    public bool LogsTraffic { get; } = Switch(tcp, "log-transport");

    /// <summary>The section <c>ssl</c>, or null if TLS is off.</summary>
    public Config? Ssl { get; } = Switch(tcp, "enable-ssl") ? tcp.GetConfig("ssl") ?? Config.Empty : null;

    /// <summary>Null only if the key is missing. A blank value must fail, and not admit every authority.</summary>
    public string? AuthorityFile { get; } =
        tcp.HasPath(TlsSettings.AuthorityKey) ? Text(tcp, TlsSettings.AuthorityKey) ?? "" : null;

    public Framing Framing { get; } = FramingOf(tcp);

    /// <summary>Reads the transport's section of the configuration of an actor system.</summary>
    /// <remarks>Akka still lets the section of DotNetty's predecessor override every setting, also of TLS.</remarks>
    /// <exception cref="ConfigurationException">A value is invalid.</exception>
    public static TransportSettings Read(Config root, Config section) =>
        new(root, root.GetConfig("akka.remote.helios.tcp")?.WithFallback(section) ?? section);

    /// <summary>Throws if there is a setting that only DotNetty can honour.</summary>
    public void RefuseUnsupported()
    {
        if (_unsupported is not null)
            throw NeedsDotNetty($"{Section}.{_unsupported}", "Remove that setting");
    }

    /// <summary>Returns the text of a key, or null if it is missing or blank.</summary>
    public static string? Text(Config config, string key) =>
        config.GetString(key) is var text && !string.IsNullOrWhiteSpace(text) ? text : null;

    /// <summary>Creates the error for a key of this section.</summary>
    public static ConfigurationException Invalid(string key, string? value, string expected) =>
        new(Expected(key, value, expected));

    /// <summary>Creates the error for a setting that only DotNetty can honour.</summary>
    public static ConfigurationException NeedsDotNetty(string what, string remedy) => new(
        $"The socket transport does not support {what}. {remedy}, or select DotNetty with this line: "
        + $"{Section}.transport-class = \"Akka.Remote.Transport.DotNetty.TcpTransport, Akka.Remote\"");

    /// <summary>Returns the sentence that says what a key of this section needs.</summary>
    public static string Expected(string key, string? value, string expected) =>
        $"{Section}.{key} is '{value}'; expected {expected}.";

    private static Framing FramingOf(Config tcp) =>
        (Size(tcp, "maximum-frame-size") ?? 128_000) is >= MinFrameSize and var size
            ? new(size, IsBigEndian: Choice(tcp, "byte-order", "little-endian", "big-endian") == "big-endian")
            : throw Invalid("maximum-frame-size", tcp.GetString("maximum-frame-size"), "at least 32000b");

    private static bool Switch(Config tcp, string key, bool otherwise = false) =>
        Read(tcp, key, "on or off", () => tcp.GetBoolean(key, otherwise));

    private static int Number(Config tcp, string key, int otherwise) =>
        Read(tcp, key, "a whole number", () => tcp.GetInt(key, otherwise));

    private static TimeSpan Duration(Config tcp, string key, TimeSpan otherwise) =>
        Read(tcp, key, "a duration with its unit, like 5s", () => tcp.GetTimeSpan(key, otherwise));

    private static int? Size(Config tcp, string key) =>
        Read(tcp, key, "a size, like 256000b", () => tcp.GetByteSize(key, null)) is > 0 and var size
            ? (int)Math.Min(size, int.MaxValue)
            : null;

    // Akka's own errors name neither the key nor the value.
    private static T Read<T>(Config tcp, string key, string expected, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            throw Invalid(key, tcp.GetString(key), expected);
        }
    }

    // The first choice is the default.
    private static string Choice(Config tcp, string key, params string[] choices)
    {
        var value = tcp.GetString(key, choices[0]).ToLowerInvariant();
        return choices.Contains(value, StringComparer.Ordinal)
            ? value
            : throw Invalid(key, value, string.Join(" or ", choices));
    }
}
