using System.Net.Sockets;
using Akka.Configuration;

namespace CretoAkka.Sockets;

/// <summary>The section <c>akka.remote.dot-netty.tcp</c>, read as the DotNetty transport reads it. Immutable.</summary>
internal sealed class TransportSettings
{
    public const string Section = "akka.remote.dot-netty.tcp";

    private const int MinFrameSize = 32_000;

    private readonly string? _unsupported;

    /// <summary>Reads the settings.</summary>
    /// <param name="root">The configuration of the actor system.</param>
    /// <param name="section">The transport's section.</param>
    /// <exception cref="ConfigurationException">A value is invalid.</exception>
    public TransportSettings(Config root, Config section)
    {
        // Akka still lets the section of DotNetty's predecessor override every setting, including those of TLS.
        var tcp = root.GetConfig("akka.remote.helios.tcp") is { } helios ? helios.WithFallback(section) : section;
        var isTcp = "tcp".Equals(tcp.GetString("transport-protocol", "tcp"), StringComparison.OrdinalIgnoreCase);
        _unsupported = !isTcp ? "transport-protocol"
            : Switch(tcp, "enable-backwards-compatibility") ? "enable-backwards-compatibility"
            : null;
        Hostname = Text(tcp, "hostname") ?? "0.0.0.0";
        Port = Number(tcp, "port", 2552);
        PublicHostname = Text(tcp, "public-hostname") ?? Hostname;
        PublicPort = Number(tcp, "public-port", 0) is > 0 and var port ? port : null;
        DnsFamily = Switch(tcp, "dns-use-ipv6") ? AddressFamily.InterNetworkV6 : AddressFamily.InterNetwork;
        EnforcesFamily = Switch(tcp, "enforce-ip-family");
        Backlog = Number(tcp, "backlog", 4096);
        NoDelay = Switch(tcp, "tcp-nodelay", true);
        KeepAlive = Switch(tcp, "tcp-keepalive", true);
        SharesPort = string.Equals(tcp.GetString("tcp-reuse-addr"), "on", StringComparison.OrdinalIgnoreCase);
        SendBufferSize = Size(tcp, "send-buffer-size");
        ReceiveBufferSize = Size(tcp, "receive-buffer-size");
        ConnectionTimeout = Duration(tcp, "connection-timeout", TimeSpan.FromSeconds(15));
        AcknowledgementTimeout = Duration(tcp, "acknowledgement-timeout", TimeSpan.Zero);
        CloseTimeout = root.GetTimeSpan("akka.remote.flush-wait-on-shutdown", TimeSpan.FromSeconds(2));
        LogsTraffic = Switch(tcp, "log-transport");
        Ssl = Switch(tcp, "enable-ssl") ? tcp.GetConfig("ssl") ?? Config.Empty : null;
        AuthorityFile = tcp.HasPath(TlsSettings.AuthorityKey) ? Text(tcp, TlsSettings.AuthorityKey) ?? "" : null;
        Framing = new Framing(
            Size(tcp, "maximum-frame-size") ?? 128_000,
            IsBigEndian: Choice(tcp, "byte-order", "little-endian", "big-endian") == "big-endian");
        if (Framing.MaxLength < MinFrameSize)
            throw Invalid("maximum-frame-size", tcp.GetString("maximum-frame-size"), "at least 32000b");
    }

    public string Hostname { get; }

    public int Port { get; }

    public string PublicHostname { get; }

    /// <summary>The port that peers dial, or null if they dial the port that this node listens on.</summary>
    public int? PublicPort { get; }

    /// <summary>The address family to which host names are resolved.</summary>
    public AddressFamily DnsFamily { get; }

    /// <summary>Whether all sockets use <see cref="DnsFamily"/>.</summary>
    public bool EnforcesFamily { get; }

    public int Backlog { get; }

    public bool NoDelay { get; }

    public bool KeepAlive { get; }

    /// <summary>Whether other processes may listen on the same port. A restart does not need that.</summary>
    public bool SharesPort { get; }

    /// <summary>The size of a socket's send buffer, or null for the operating system's default.</summary>
    public int? SendBufferSize { get; }

    /// <summary>The size of a socket's receive buffer, or null for the operating system's default.</summary>
    public int? ReceiveBufferSize { get; }

    /// <summary>How long it may take to open a connection, including the TLS handshake.</summary>
    public TimeSpan ConnectionTimeout { get; }

    /// <summary>How long the peer's machine may leave packets unacknowledged. Zero means no limit.</summary>
    public TimeSpan AcknowledgementTimeout { get; }

    /// <summary>How long a closing connection may take to send its remaining frames.</summary>
    public TimeSpan CloseTimeout { get; }

    public bool LogsTraffic { get; }

    /// <summary>The section <c>ssl</c>, or null if TLS is off.</summary>
    public Config? Ssl { get; }

    /// <summary>Null only if the key is missing. A blank value must fail, and not admit every authority.</summary>
    public string? AuthorityFile { get; }

    public Framing Framing { get; }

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
