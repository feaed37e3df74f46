using System.Globalization;
using System.Reflection;
using Akka.Configuration;
using CretoAkka.Configuration;
using CretoAkka.Replicas.Sections;

namespace CretoAkka.Node.Demo;

/// <summary>
/// The demo's settings: the reference configuration, <c>demo.conf</c> over it, the user's file over both.
/// </summary>
internal static class DemoConfiguration
{
    private const string Name = "demo.conf";

    /// <summary>Loads and validates the configuration.</summary>
    /// <exception cref="CretoConfigurationException">The user's file is unreadable or invalid.</exception>
    public static CretoConfiguration Load(FileInfo? file)
    {
        var configuration = Over(file);
        configuration.ToSettings();
        return configuration;
    }

    /// <summary>Checks that the demo can start with this configuration, and returns its timing settings.</summary>
    /// <exception cref="ConfigurationException">A setting is invalid, or unusable in the demo.</exception>
    public static DemoSettings SettingsOf(CretoConfiguration configuration, FileInfo? file)
    {
        DemoNames.Check(configuration);
        return CheckedAnywhere(configuration, file);
    }

    /// <summary>
    /// Returns an error outside the <c>creto</c> section that applies to any use of the file, or null.
    /// </summary>
    public static string? ProblemOf(FileInfo file) => SentenceOf(() => CheckedAnywhere(Over(file), file));

    /// <summary>Returns the reason why the demo cannot use the file, or null if it can.</summary>
    public static string? ProblemInDemo(FileInfo file) => SentenceOf(() => SettingsOf(Load(file), file));

    /// <summary>
    /// The source to name in errors: the user's file if there is one, since the built-in settings are valid.
    /// </summary>
    public static string Source(FileInfo? file) => file?.ToString() ?? Name;

    private static DemoSettings CheckedAnywhere(CretoConfiguration configuration, FileInfo? file)
    {
        var config = configuration.ToConfig();
        LogLevels.Check(config, Source(file));
        return DemoSettings.From(config, Source(file));
    }

    private static string? SentenceOf(Action check)
    {
        try
        {
            check();
            return null;
        }
        catch (ConfigurationException e)
        {
            return e.Message;
        }
    }

    private static CretoConfiguration Over(FileInfo? file)
    {
        // Detours are enabled here because demo.conf is also used by nodes without the keys that detours need.
        var configuration = CretoConfiguration.Reference.WithText(ReadDemo(), Name)
            .WithText("creto.session.detours = on", "the demo");
        return file is null ? configuration : configuration.With(file);
    }

    private static string ReadDemo()
    {
        using var stream = Assembly.GetExecutingAssembly().GetManifestResourceStream($"CretoAkka.Node.{Name}")!;
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }
}

/// <summary>Loads the settings file or profile named on the command line.</summary>
internal static class NamedSettings
{
    /// <summary>Applies a file on top, or the profile of that name if no such file exists.</summary>
    /// <exception cref="CretoConfigurationException">Neither exists, or the file is not valid HOCON.</exception>
    public static CretoConfiguration With(this CretoConfiguration configuration, FileInfo named)
    {
        var name = named.ToString();
        return !File.Exists(name) && CretoConfiguration.ProfileNames.Contains(name)
            ? configuration.WithProfile(name)
            : configuration.WithFile(name);
    }
}

/// <summary>
/// Validates the node name and membership settings. The demo sets both itself: a file shared by all nodes cannot give
/// each its own name.
/// </summary>
internal static class DemoNames
{
    private const string Node = "creto.node";
    private const string Members = "creto.quorum.members";
    private const string Epoch = "creto.quorum.epoch";

    /// <summary>Rejects a node name or a membership that conflicts with the demo's.</summary>
    /// <exception cref="ConfigurationException">A setting conflicts. The message names it.</exception>
    public static void Check(CretoConfiguration configuration)
    {
        var settings = configuration.ToSettings();
        if (settings.Node.Length > 0)
            throw Refusal(configuration, Node, settings.Node, "no name, because the demo names its nodes itself");
        var members = settings.Quorum.Members.Keys.Select(m => m.Value).Order(StringComparer.Ordinal).ToArray();
        if (members.Length == 0)
            return;
        if (Cluster.Names.FirstOrDefault(name => !members.Contains(name, StringComparer.Ordinal)) is { } missing)
            throw Refusal(
                configuration, Members, string.Join(", ", members), $"{missing} too, because it is a node of the demo");
        if (settings.Quorum.Epoch > 0)
            throw Refusal(
                configuration, Epoch, settings.Quorum.Epoch.ToString(CultureInfo.InvariantCulture),
                "0, because the demo declares the members of epoch 1 itself");
    }

    private static ConfigurationException Refusal(
        CretoConfiguration configuration, string key, string value, string expected)
    {
        var origin = configuration.Effective()
            .First(setting => setting.Key == key || setting.Key.StartsWith($"{key}.", StringComparison.Ordinal))
            .Origin;
        return new ConfigurationException($"{origin}: {key} is '{value}'; expected {expected}.");
    }
}

/// <summary>Prints the configuration's warnings, such as those about settings that have no effect.</summary>
internal static class ConfigurationWarnings
{
    public static void Write(CretoConfiguration configuration, TextWriter error)
    {
        foreach (var warning in configuration.Warnings())
            error.WriteLine($"warning: {warning.Sentence}");
    }
}
