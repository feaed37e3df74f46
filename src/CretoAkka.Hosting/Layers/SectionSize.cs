using System.Reflection;
using CretoAkka.Configuration;
using CretoAkka.Configuration.Hocon;
using Microsoft.Extensions.Configuration;

namespace CretoAkka.Hosting.Layers;

/// <summary>Applies the limit of a HOCON file to each source of a section of .NET's configuration.</summary>
/// <remarks>
/// .NET reads all keys to list the children of one, so walking a huge section would take minutes. A provider answers at
/// once, because it lists a child once for each value below that child.
/// </remarks>
internal static class SectionSize
{
    /// <exception cref="CretoConfigurationException">A source has too many values in the section.</exception>
    public static void Check(IConfiguration section)
    {
        var path = (section as IConfigurationSection)?.Path;
        foreach (var provider in RootOf(section)?.Providers ?? [])
        {
            if (provider.GetChildKeys([], path).Count() is > HoconReader.MaxValues and var count)
                throw new CretoConfigurationException(ConfigurationProblem.OfText(
                    new($"{provider}"),
                    FormattableString.Invariant($"at most {HoconReader.MaxValues} values for the circuits"),
                    FormattableString.Invariant($"{count}")));
        }
    }

    // A section does not show its root. Without the root, a huge section is merely slow.
    private static IConfigurationRoot? RootOf(IConfiguration section) => section as IConfigurationRoot
        ?? section.GetType().GetFields(BindingFlags.Instance | BindingFlags.NonPublic)
            .Select(field => field.GetValue(section)).OfType<IConfigurationRoot>().FirstOrDefault();
}
