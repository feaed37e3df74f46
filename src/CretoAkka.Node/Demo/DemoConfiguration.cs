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

    /// <summary>Reads them.</summary>
    /// <exception cref="CretoConfigurationException">The user's file cannot be read, or something is wrong in
    /// it.</exception>
    public static CretoConfiguration Load(FileInfo? file)
    {
        var configuration = Over(file);
        configuration.ToSettings();
        return configuration;
    }

    /// <summary>The times of the demo itself, once nothing else stands in the way of a start.</summary>
    /// <exception cref="ConfigurationException">Something does, or a time is wrong; one sentence says what.</exception>
    public static DemoSettings SettingsOf(CretoConfiguration configuration, FileInfo? file)
    {
        DemoNames.Check(configuration);
        return CheckedAnywhere(configuration, file);
    }

    /// <summary>
    /// What is wrong with a file beside its section <c>creto</c>, whoever reads it; null: nothing is.
    /// </summary>
    public static string? ProblemOf(FileInfo file) => SentenceOf(() => CheckedAnywhere(Over(file), file));

    /// <summary>What alone the demo finds wrong with a file; null: nothing.</summary>
    public static string? ProblemInDemo(FileInfo file) => SentenceOf(() => SettingsOf(Load(file), file));

    /// <summary>What is wrong must be wrong in the file, if there is one: the demo's own settings are right.</summary>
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
        // Detours are not in the file, because it also serves nodes that lack the keys for them.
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

/// <summary>Reads what a command line names as settings.</summary>
internal static class NamedSettings
{
    /// <summary>Adds a file on top, or, where there is no such file, the profile of that name.</summary>
    /// <exception cref="CretoConfigurationException">There is neither, or the file is not valid HOCON.</exception>
    public static CretoConfiguration With(this CretoConfiguration configuration, FileInfo named)
    {
        var name = named.ToString();
        return !File.Exists(name) && CretoConfiguration.ProfileNames.Contains(name)
            ? configuration.WithProfile(name)
            : configuration.WithFile(name);
    }
}

/// <summary>
/// The demo names its nodes, and declares them as the members. One file for all of them cannot say who each one is.
/// </summary>
internal static class DemoNames
{
    private const string Node = "creto.node";
    private const string Members = "creto.quorum.members";
    private const string Epoch = "creto.quorum.epoch";

    /// <summary>Refuses names and members that cannot be the demo's.</summary>
    /// <exception cref="ConfigurationException">There are such; one sentence says which.</exception>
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

/// <summary>Says what a file writes in vain.</summary>
internal static class ConfigurationWarnings
{
    /// <summary>One line each.</summary>
    public static void Write(CretoConfiguration configuration, TextWriter error)
    {
        foreach (var warning in configuration.Warnings())
            error.WriteLine($"warning: {warning.Sentence}");
    }
}
