using System.Reflection;
using CretoAkka.Configuration;
using CretoAkka.Configuration.Hocon;
using Microsoft.Extensions.Configuration;

namespace CretoAkka.Hosting.Layers;

/// <summary>Reads a section of .NET's configuration, one provider after the other. Thread-safe.</summary>
/// <remarks>
/// A provider has no values at all while its file is damaged or missing. Applying that would remove peers together with
/// their queues, so such a provider counts with the values that were last accepted.
/// </remarks>
internal sealed class SectionSource(IConfiguration section)
{
    // A reference to the packages of these providers would force our version on every host.
    private const string Chained = "ChainedConfigurationProvider";
    private const string Variables = "EnvironmentVariablesConfigurationProvider";
    private const string Arguments = "CommandLineConfigurationProvider";

    private readonly Lock _lock = new();
    private readonly string? _path = (section as IConfigurationSection)?.Path;
    private Dictionary<IConfigurationProvider, Reading> _accepted = [];
    private Dictionary<IConfigurationProvider, Reading> _latest = [];

    public IConfiguration Section => section;

    /// <summary>Returns the values, each after those that it overrides.</summary>
    /// <exception cref="CretoConfigurationException">A provider has more values than a HOCON file may have.</exception>
    public List<SectionValue> Read()
    {
        if (RootOf(section) is not { } root)
            return [.. section.AsEnumerable().Select(one => At(one.Key, one.Value))];
        lock (_lock)
        {
            _latest = ProvidersOf(root).Distinct().ToDictionary(provider => provider, Read);
            return [.. _latest.Values.SelectMany(reading => reading.Values)];
        }
    }

    /// <summary>
    /// Records that the latest values are in force. Returns the providers that have just become empty.
    /// </summary>
    public List<IConfigurationProvider> Accept()
    {
        lock (_lock)
        {
            (var before, _accepted) = (_accepted, _latest);
            return [.. _latest.Keys.Where(one => _latest[one].IsKept && !before[one].IsKept)];
        }
    }

    // Neither a section nor the provider of a chained configuration shows its root.
    private static IConfigurationRoot? RootOf(object part) => part as IConfigurationRoot
        ?? part.GetType().GetFields(BindingFlags.Instance | BindingFlags.NonPublic)
            .Select(one => one.GetValue(part)).OfType<IConfigurationRoot>().FirstOrDefault();

    private static IEnumerable<IConfigurationProvider> ProvidersOf(IConfigurationRoot root) =>
        root.Providers.SelectMany(
            one => one.GetType().Name == Chained && RootOf(one) is { } inner ? ProvidersOf(inner) : [one]);

    private Reading Read(IConfigurationProvider provider)
    {
        // A provider lists a child once for each value below it. Walking a huge section would take minutes.
        if (provider.GetChildKeys([], _path).Count() is > HoconReader.MaxValues and var count)
            throw new CretoConfigurationException(ConfigurationProblem.OfText(
                new($"{provider}"),
                FormattableString.Invariant($"at most {HoconReader.MaxValues} values for the circuits"),
                FormattableString.Invariant($"{count}")));
        return _accepted.GetValueOrDefault(provider) is { Values: [_, ..] kept }
            && !provider.GetChildKeys([], null).Any()
            ? new(kept, IsKept: true)
            : new([.. ValuesBelow(provider, _path)], IsKept: false);
    }

    // Listing the children of a key reads all keys of the provider, so that is left out for a key with only a text.
    private IEnumerable<SectionValue> ValuesBelow(IConfigurationProvider provider, string? parent)
    {
        var children = provider.GetChildKeys([], parent).CountBy(child => child, StringComparer.OrdinalIgnoreCase);
        foreach (var (child, values) in children)
        {
            var path = parent is null ? child : ConfigurationPath.Combine(parent, child);
            if (provider.TryGet(path, out var text))
                yield return At(path, text) with { IsFromShell = provider.GetType().Name is Variables or Arguments };
            foreach (var value in values > 1 || string.IsNullOrEmpty(text) ? ValuesBelow(provider, path) : [])
                yield return value;
        }
    }

    private SectionValue At(string path, string? text) =>
        new(_path is null ? path : path[Math.Min(_path.Length + 1, path.Length)..], text, path);

    private sealed record Reading(List<SectionValue> Values, bool IsKept);
}

/// <summary>A value in .NET's configuration.</summary>
/// <param name="Path">The path below the section, with colons.</param>
/// <param name="Text">The value. Null takes back the values that it overrides.</param>
/// <param name="FullPath">The path from the root.</param>
internal sealed record SectionValue(string Path, string? Text, string FullPath)
{
    /// <summary>Whether the value comes from an environment variable or the command line.</summary>
    public bool IsFromShell { get; init; }
}
