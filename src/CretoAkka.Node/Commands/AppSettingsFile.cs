using CretoAkka.Configuration;
using CretoAkka.Hosting.Layers;
using Microsoft.Extensions.Configuration;

namespace CretoAkka.Node.Commands;

/// <summary>Reads the section <c>Creto</c> of a file such as <c>appsettings.json</c>, as a host does.</summary>
internal static class AppSettingsFile
{
    public const string Section = "Creto";

    /// <summary>Returns whether a file is a .NET configuration file. Other JSON is read as HOCON.</summary>
    public static bool Is(FileInfo file) =>
        file.Exists
        && file.Extension.Equals(".json", StringComparison.OrdinalIgnoreCase)
        && (file.Name.StartsWith("appsettings", StringComparison.OrdinalIgnoreCase)
            || File.ReadAllText(file.FullName).Contains($"\"{Section}\"", StringComparison.Ordinal));

    /// <summary>Returns the defaults with the section of a file on top.</summary>
    /// <exception cref="CretoConfigurationException">The file is not valid JSON.</exception>
    public static CretoConfiguration Load(FileInfo file) =>
        SectionLayer.Over(CretoConfiguration.Reference, "creto", new SectionSource(SectionOf(file)).Read());

    /// <summary>Returns the file's <c>Creto</c> section, which may not exist.</summary>
    /// <exception cref="CretoConfigurationException">The file is not valid JSON.</exception>
    public static IConfigurationSection SectionOf(FileInfo file)
    {
        try
        {
            using var stream = file.OpenRead();
            return new ConfigurationBuilder().AddJsonStream(stream).Build().GetSection(Section);
        }
        catch (Exception e) when (e is FormatException or System.Text.Json.JsonException)
        {
            throw SectionLayer.NotJson(file.ToString(), e);
        }
    }
}
