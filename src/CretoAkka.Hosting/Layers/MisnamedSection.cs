using Microsoft.Extensions.Configuration;

namespace CretoAkka.Hosting.Layers;

/// <summary>Finds settings that the circuits do not get, because the code names another section.</summary>
internal static class MisnamedSection
{
    private static readonly string[] Usual = ["Creto", "CretoAkka"];

    /// <summary>Returns the names of a given section that is empty, and of a usual one that is not, or null.</summary>
    public static (string Empty, string Filled)? Find(IEnumerable<IConfiguration> given, IConfiguration root)
    {
        var sections = given.OfType<IConfigurationSection>().ToList();
        var empty = sections.Find(section => !section.GetChildren().Any());
        var filled = Usual.Except(sections.Select(section => section.Path), StringComparer.OrdinalIgnoreCase)
            .FirstOrDefault(name => root.GetSection(name).GetChildren().Any());
        return empty is null || filled is null ? null : (empty.Path, filled);
    }
}
