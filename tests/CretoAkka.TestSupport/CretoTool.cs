using System.Text.Json;

namespace CretoAkka.TestSupport;

/// <summary>The command lines of the tool <c>creto</c>, and the meaning of its first and last line.</summary>
internal static class CretoTool
{
    public static readonly string Executable = BuildOutput.Of("CretoAkka.Node");

    public static ChildProcess Start(params string[] arguments) => StartIn(Path.GetTempPath(), home: null, arguments);

    /// <summary>Starts the tool in a working directory, and optionally with another home directory.</summary>
    public static ChildProcess StartIn(string folder, string? home, params string[] arguments) =>
        new("dotnet", [Executable, .. arguments], start =>
        {
            start.WorkingDirectory = folder;
            // The tool must ignore the user's settings for web servers and cultures.
            start.Environment["ASPNETCORE_URLS"] = "http://127.0.0.1:1";
            start.Environment["LANG"] = "de_DE.UTF-8";
            if (home is not null)
                start.Environment["HOME"] = start.Environment["USERPROFILE"] = start.Environment["APPDATA"] =
                    start.Environment["LOCALAPPDATA"] = home;
        });

    extension(ChildProcess tool)
    {
        /// <summary>The last line of standard output, as JSON.</summary>
        public JsonElement Summary => JsonElement.Parse(tool.Output.Last());

        /// <summary>Waits for the first word of the output, which is the URL of the first node.</summary>
        public async Task<Uri> UrlAsync()
        {
            await tool.ThatAsync(() => tool.Output.Count > 0, "says its URL");
            return new Uri(tool.Output.First().Split(' ')[0]);
        }
    }
}
