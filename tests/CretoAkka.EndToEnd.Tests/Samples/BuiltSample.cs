using System.Globalization;

namespace CretoAkka.EndToEnd.Tests.Samples;

/// <summary>Starts built samples, and interprets their output.</summary>
internal static class BuiltSample
{
    // A host watches every folder below its own, which takes seconds in a crowded temporary folder.
    private static readonly string Folder =
        Directory.CreateDirectory(Path.Combine(AppContext.BaseDirectory, "samples")).FullName;

    /// <summary>Starts a sample by its name, or a variant of one by the full path of its assembly.</summary>
    public static ChildProcess Start(string sample, params string[] arguments) =>
        new(
            "dotnet",
            [Path.IsPathRooted(sample) ? sample : BuildOutput.Of($"samples/{sample}"), .. arguments],
            start => start.WorkingDirectory = Folder);

    /// <summary>Waits until a bare node has delivered this many messages to a peer whose circuit is closed.</summary>
    public static Task DeliversAsync(this ChildProcess node, string peer, int messages) => node.ThatAsync(
        () => node.Lines.Any(line => line.Split(' ') is [var to, "Closed:", var number, "delivered,", ..]
            && to == peer && int.Parse(number, CultureInfo.InvariantCulture) >= messages),
        $"delivers {messages} messages to {peer}");
}
