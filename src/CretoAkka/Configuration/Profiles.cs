using System.Collections.Immutable;
using System.Reflection;
using CretoAkka.Configuration.Hocon;
using CretoAkka.Configuration.Values;

namespace CretoAkka.Configuration;

/// <summary>The settings files that come with the library. Each is known by a name, without a path.</summary>
internal static class Profiles
{
    private const string Prefix = "CretoAkka.profiles.";

    /// <summary>The names of all profiles, sorted.</summary>
    public static ImmutableArray<string> Names { get; } =
    [
        .. Assembly.GetExecutingAssembly().GetManifestResourceNames()
            .Where(resource => resource.StartsWith(Prefix, StringComparison.Ordinal))
            .Select(resource => resource[Prefix.Length..])
            .Order(StringComparer.Ordinal),
    ];

    /// <summary>Reads a profile.</summary>
    /// <exception cref="CretoConfigurationException">There is no such profile.</exception>
    public static ObjectExpression Read(string name) => Find(name, under: []) ?? throw new CretoConfigurationException(
        ConfigurationProblem.OfText(
            ConfigurationOrigin.Unknown,
            $"there is no profile {Printable.Quote(name)}; expected one of {string.Join(", ", Names)}",
            found: null));

    /// <summary>Reads a profile that another file includes. Returns null if there is no such profile.</summary>
    /// <param name="name">The name of the profile.</param>
    /// <param name="under">The path of the section that contains the include.</param>
    public static ObjectExpression? Find(string name, ImmutableArray<string> under) => Names.Contains(name)
        ? HoconFile.ReadText(Text(name), $"profile {name}", under)
        : null;

    /// <summary>Returns the profile whose name is nearly this one, or null.</summary>
    public static string? Like(string name) => NearestKey.Close(name.ToLowerInvariant(), Names);

    private static string Text(string name)
    {
        using var stream = Assembly.GetExecutingAssembly().GetManifestResourceStream(Prefix + name)!;
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }
}
