using System.Globalization;
using CretoAkka.Configuration;
using CretoAkka.Replicas.Http;

namespace CretoAkka.Node.Demo;

/// <summary>The text printed at startup: the URLs of the nodes and the main timing settings.</summary>
internal static class Banner
{
    public static IEnumerable<string> Lines(
        HttpPorts ports, CretoSettings creto, DemoSettings demo, DemoOptions options, string? token)
    {
        var urls = Enumerable.Range(ports.First, Cluster.Size)
            .Select(port => Invariant($"http://127.0.0.1:{port}")).ToArray();
        var (circuit, adaptive) = (creto.Default.Circuit, creto.Default.AdaptiveTimeout);
        yield return $"{urls[0]}  (node-1)";
        yield return $"others:   {string.Join(' ', urls.Skip(1))}";
        yield return $"write:    curl -X PUT -d 1 {urls[0]}/kv/a";
        yield return $"read:     curl {urls[1]}/kv/a";
        yield return $"status:   curl {urls[2]}/api/circuits";
        yield return Page(ports.First, token: null);
        if (token is not null)
            yield return Page(ports.First, token);
        yield return Invariant(
            $"circuits: open after {circuit.FailureThreshold} failures for {Text(circuit.OpenTimeout)}, ")
            + Invariant($"closed after {circuit.SuccessThreshold} successes");
        yield return $"sessions: acknowledged within {Text(creto.Session.MinTimeout)} to "
            + $"{Text(adaptive?.MaxTimeout ?? creto.Default.RequestTimeout)},";
        yield return $"          kept alive every {Text(creto.Session.KeepAlive)}, "
            + $"probed every {Text(creto.Session.ProbeInterval)} while open";
        if (options.Tour != TourKind.None)
        {
            yield return $"tour:     node-4 hangs after {Text(demo.Before)} for at least {Text(demo.HangFor)},";
            yield return $"          is killed {Text(demo.Between)} after it is back,";
            yield return $"          restarts with empty memory after at least {Text(demo.DownFor)},";
            yield return $"          lies {Text(demo.Between)} after that, and then loses its link to node-1";
            if (demo.HangsPrimary)
                yield return "          at the end, the primary hangs until the others have replaced it";
        }
        yield return options.Duration is { } duration
            ? $"ends:     after {Text(duration)}, or with Ctrl-C"
            : "ends:     with Ctrl-C" + (options.Input is null ? "" : ", or the end of the input");
    }

    /// <summary>Formats the link to the live page. A token enables the page's controls.</summary>
    public static string Page(int port, string? token) => token is null
        ? Invariant($"page:     http://127.0.0.1:{port}{NodeHttp.CircuitsPath}")
        : Invariant($"control:  http://127.0.0.1:{port}{NodeHttp.CircuitsPath}#token={token}");

    private static string Text(TimeSpan time) => time.TotalSeconds >= 1
        ? Invariant($"{time.TotalSeconds:0.#} s")
        : Invariant($"{time.TotalMilliseconds:0} ms");

    private static string Invariant(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
