using System.Text;

namespace CretoAkka.Repository.Tests.Documents;

/// <summary>
/// The page of all settings. It is generated from the file of defaults, which has a comment above each key.
/// </summary>
internal static class ConfigurationPage
{
    private const string Head = """
        # Configuration

        Every setting with its default, meaning, unit and bounds. A test generates this page from
        [reference.conf](../hocon/reference.conf). [This guide](node.md#load-the-settings) shows how to load your file.

        ## The usual settings

        | Setting | Default | Set it to |
        |---|---|---|
        """;

    private const string Syntax = """
        ## Syntax

        - A duration needs a unit: `ns`, `us`, `ms`, `s`, `m`, `h` or `d`. A size is in bytes, or has a unit: `KiB` is
          1024 bytes, `kB` is 1000. A switch is `on` or `off`.
        - `${?X}` stands for the setting or environment variable X. If there is none, the earlier value stays.
        - `null` removes a value or a section of an earlier file, for example one peer. The default then applies.
        - A file has at most 16 MiB and 100,000 values, in sections at most 64 levels deep. Files include each other
          at most 16 levels deep, and 1,000 in all. The limit on values also applies to a section of .NET configuration.
        - An unknown setting below `creto` stops the start. In Akka's own section, and for a setting that one file sets twice,
          there is a warning. `creto config check node.conf` finds all of them beforehand.
        """;

    private const string TableHead = "| Setting | Default | Meaning |\n|---|---|---|\n";

    // The indentation of an example inside a comment.
    private const string Indent = "   ";

    private static readonly (string Key, string Purpose)[] Usual =
    [
        ("creto.node", "give this node the name that its peers use"),
        ("creto.circuit-breaker.peers", "list the peers and their addresses"),
        ("creto.session.messages", "send records from a class library"),
        ("creto.quorum.members", "limit how many peers may be cut off"),
        ("creto.quorum.fault-model", "say whether members may lie, or only crash as in Raft"),
        ("creto.session.min-timeout", "tolerate longer pauses of a peer, or notice its silence sooner"),
        ("creto.circuit-breaker.failure-threshold", "choose how many failed calls in a row open a circuit"),
        ("creto.circuit-breaker.timeout", "choose how long a circuit stays open without a sign of life"),
        ("creto.circuit-breaker.request-timeout", "limit how long a call may take"),
        ("creto.circuit-breaker.fallback.max-total-bytes", "limit the memory of all queues"),
    ];

    /// <summary>Generates the page from the text of the defaults file.</summary>
    public static string Of(string text)
    {
        var defaults = new Dictionary<string, string>(StringComparer.Ordinal);
        var sections = Sections(text, defaults).Select(section => section.ToString());
        var usual = Usual.Select(setting => $"\n| `{setting.Key}` | `{defaults[setting.Key]}` | {setting.Purpose} |");
        return string.Join("\n\n", [Head + string.Concat(usual), Syntax, .. sections]) + "\n";
    }

    // Top-level and commented sections get a heading. Other sections list their keys under the enclosing heading.
    private static List<Section> Sections(string text, Dictionary<string, string> defaults)
    {
        var (sections, comment) = (new List<Section>(), new List<string>());
        var open = new Stack<(string Path, Section Section)>([("", new("", ""))]);
        foreach (var line in text.Split('\n').Select(l => l.Trim()))
        {
            if (line.StartsWith('#', StringComparison.Ordinal))
            {
                comment.Add(line[1..]);
                continue;
            }
            var (path, section) = open.Peek();
            if (line == "}")
                open.Pop();
            else if (!line.Contains('=', StringComparison.Ordinal) && line.Split('{') is [var name, _])
            {
                path = Join(path, name.Trim());
                defaults[path] = "{}";
                if (open.Count == 1 || comment.Count > 0)
                    sections.Add(section = Begin(path, comment));
                if (!line.EndsWith('}', StringComparison.Ordinal))
                    open.Push((path, section));
            }
            else if (line.Split(" = ", 2) is [var key, var value])
            {
                defaults[Join(path, key)] = value;
                section.Add(Join(path, key), value, Prose(comment));
            }
            comment.Clear();
        }
        return sections;
    }

    private static Section Begin(string path, List<string> comment)
    {
        var section = new StringBuilder($"## {path}\n\n");
        if (comment.Count > 0)
            section.Append(Prose(comment)).Append("\n\n");
        var example = comment.SkipWhile(line => line.Length > 0).Skip(1).ToList();
        if (example.Count > 0)
            section.Append("```hocon\n").Append(path).Append(" {\n")
                .AppendJoin('\n', example.Select(line => "  " + line[Indent.Length..])).Append("\n}\n```\n\n");
        return new(path, section.ToString());
    }

    private static string Join(string path, string key) => path.Length == 0 ? key : $"{path}.{key}";

    // The description ends at the comment's first empty line, where an example may follow.
    private static string Prose(List<string> comment) =>
        string.Join(' ', comment.TakeWhile(line => line.Length > 0).Select(line => line.Trim())).TrimEnd(':')
            is var prose && prose.EndsWith('.', StringComparison.Ordinal)
            ? prose
            : prose + ".";

    private sealed class Section(string path, string introduction)
    {
        private readonly List<string> _rows = [];

        public void Add(string key, string value, string meaning) =>
            _rows.Add($"| `{key[(path.Length + 1)..]}` | `{value}` | {meaning} |");

        public override string ToString() =>
            _rows.Count == 0 ? introduction.TrimEnd() : introduction + TableHead + string.Join('\n', _rows);
    }
}
