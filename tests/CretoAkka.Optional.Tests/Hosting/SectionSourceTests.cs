using CretoAkka.Hosting.Layers;
using Microsoft.Extensions.Configuration;

namespace CretoAkka.Hosting.Tests;

[Trait("Rule", "settings")]
public sealed class SectionSourceTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(null, true)]
    [InlineData("{}", true)]
    [InlineData("{ \"Creto\": {} }", false)]
    [InlineData("{ \"Logging\": 1 }", false)]
    public void A_file_keeps_its_settings_while_it_has_no_keys_at_all_and_says_so_once(string? text, bool isKept)
    {
        var (root, source) = Start();
        source.Accept();

        Rewrite(root, text);

        Assert.Equal(isKept ? ["a"] : [], source.Read().Select(value => value.Text));
        Assert.Equal(isKept ? 1 : 0, source.Accept().Count);
        Assert.Equal(isKept ? 1 : 0, source.Read().Count);
        Assert.Empty(source.Accept());
    }

    [Fact]
    public void Values_that_were_refused_end_with_their_file()
    {
        var (root, source) = Start();

        Rewrite(root, text: null);

        Assert.Empty(source.Read());
    }

    private (IConfigurationRoot Root, SectionSource Source) Start()
    {
        File.WriteAllText(_folder["more.json"], """{ "Creto": { "Node": "a" } }""");
        var root = new ConfigurationBuilder().AddJsonFile(_folder["more.json"], optional: true)
            .AddInMemoryCollection([new("Other", "value")]).Build();
        var source = new SectionSource(new ConfigurationBuilder().AddConfiguration(root).Build().GetSection("Creto"));
        Assert.Single(source.Read());
        return (root, source);
    }

    private void Rewrite(IConfigurationRoot root, string? text)
    {
        File.Delete(_folder["more.json"]);
        if (text is not null)
            File.WriteAllText(_folder["more.json"], text);
        root.Reload();
    }
}
