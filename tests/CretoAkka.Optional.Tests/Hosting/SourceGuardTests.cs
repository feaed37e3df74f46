using CretoAkka.Hosting.Layers;
using Microsoft.Extensions.Configuration;

namespace CretoAkka.Hosting.Tests;

[Trait("Decision", "D21")]
public sealed class SourceGuardTests
{
    [Theory]
    [InlineData("Logging", true, false)]
    [InlineData("Logging", false, false)]
    [InlineData("Creto", true, true)]
    [InlineData("Creto", false, true)]
    public void An_emptied_file_stops_reloads_only_if_it_had_our_settings(string section, bool isDeleted, bool stops)
    {
        using var folder = new TemporaryDirectory();
        File.WriteAllText(folder["more.json"], $$"""{ "{{section}}": { "Node": "a" } }""");
        var root = new ConfigurationBuilder().AddInMemoryCollection([new("Creto:Node", "b")])
            .AddJsonFile(folder["more.json"], optional: true).Build();
        var guard = new SourceGuard([root.GetSection("Creto")], root);

        File.WriteAllText(folder["more.json"], "{}");
        if (isDeleted)
            File.Delete(folder["more.json"]);
        root.Reload();

        Assert.Equal(stops, guard.Emptied() is not null);
    }
}
