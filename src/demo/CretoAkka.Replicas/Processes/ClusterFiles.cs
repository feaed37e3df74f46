using System.Globalization;
using CretoAkka.Replicas.Http;
using CretoAkka.Replicas.Signing;

namespace CretoAkka.Replicas.Processes;

/// <summary>Generates one configuration file for each replica of a group on a single machine.</summary>
/// <param name="replicas">The number of replicas, at least 4.</param>
/// <param name="firstPort">The first of the consecutive Akka.Remote ports.</param>
/// <param name="firstHttpPort">The first of the consecutive HTTP ports.</param>
internal sealed class ClusterFiles(int replicas, int firstPort, int firstHttpPort)
{
    /// <summary>The default first Akka.Remote port.</summary>
    public const int DefaultPort = 4711;

    public const int DefaultHttpPort = HttpPorts.DefaultFirst;

    /// <summary>The names of the replicas.</summary>
    public IReadOnlyList<string> Names => [.. Enumerable.Range(0, replicas).Select(NameOf)];

    /// <summary>Writes settings and keys into a directory in which there are none yet.</summary>
    /// <exception cref="IOException">A file already exists or cannot be written.</exception>
    public void Write(string directory)
    {
        var files = Names.Select(name => Path.Combine(directory, $"{name}.conf")).ToArray();
        if (files.FirstOrDefault(File.Exists) is { } taken)
            throw new IOException($"{taken} exists and is not overwritten. Choose another directory.");
        var keys = new KeyDirectory(Path.Combine(directory, "keys"));
        keys.Make([.. Names, ClientNames.Outside]);
        foreach (var (index, file) in files.Index())
            File.WriteAllText(file, TextOf(index, "keys", $"data/{NameOf(index)}"));
    }

    /// <summary>The settings of one replica.</summary>
    /// <param name="index">The zero-based index of the replica.</param>
    /// <param name="keys">The key directory, relative to the file.</param>
    /// <param name="data">The data directory, relative to the file. If empty, a temporary directory is used.</param>
    public string TextOf(int index, string keys, string data)
    {
        var members = Enumerable.Range(0, replicas).Select(member => string.Create(
            CultureInfo.InvariantCulture,
            $$"""    "{{NameOf(member)}}" { host = "127.0.0.1", port = {{firstPort + member}} }"""));
        return string.Create(
            CultureInfo.InvariantCulture,
            $$"""
            # {{NameOf(index)}} of {{replicas}} replicas on one machine. replica.conf explains all keys.

            creto {
              node = "{{NameOf(index)}}"
              dashboard.nodes = [{{string.Join(", ", Enumerable.Range(0, replicas).Select(UrlOf))}}]
            }

            replica {
              keys = "{{keys}}"
              data = "{{data}}"
              http.port = {{firstHttpPort + index}}
              http.public-page = on # Remove this line before other machines can reach the port.
              members {
            {{string.Join('\n', members)}}
              }
            }

            """);
    }

    private string UrlOf(int index) =>
        string.Create(CultureInfo.InvariantCulture, $"\"http://127.0.0.1:{firstHttpPort + index}\"");

    private static string NameOf(int index) => string.Create(CultureInfo.InvariantCulture, $"node-{index + 1}");
}
