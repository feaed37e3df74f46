using CretoAkka.Configuration;

namespace CretoAkka.Tests.Configuration;

[Trait("Rule", "settings")]
public sealed class FileTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_file_includes_another_relative_to_itself()
    {
        _folder.Write("common/timeouts.conf", "include \"more/thresholds.conf\"\ncircuit-breaker.timeout = 7s");
        _folder.Write("common/more/thresholds.conf", "circuit-breaker.failure-threshold = 9");
        var file = _folder.Write("node.conf", "creto {\n  include \"common/timeouts.conf\"\n}");

        var settings = CretoSettings.Load(file).Default.Circuit;

        Assert.Equal((TimeSpan.FromSeconds(7), 9), (settings.OpenTimeout, settings.FailureThreshold));
    }

    [Theory]
    [InlineData("include \"other.conf\"")]
    [InlineData("include   \"other.conf\"")]
    [InlineData("include file(\"other.conf\")")]
    [InlineData("include required(\"other.conf\")")]
    [InlineData("include required(file(\"other.conf\"))")]
    public void An_include_may_be_written_in_four_ways(string include)
    {
        _folder.Write("other.conf", "creto.node = other");

        Assert.Equal("other", CretoSettings.Load(_folder.Write("node.conf", include)).Node);
    }

    [Fact]
    public void A_substitution_in_an_included_file_is_looked_for_beside_it_first()
    {
        _folder.Write("part.conf", "own = inner\nnode = ${own}");

        var config = CretoConfiguration.Reference
            .WithFile(_folder.Write("node.conf", "own = outer\nx {\n  include \"part.conf\"\n}")).ToConfig();

        Assert.Equal("inner", config.GetString("x.node"));
    }

    [Fact]
    public void A_missing_file_that_is_included_is_a_warning_with_its_path()
    {
        var file = _folder.Write("node.conf", "include \"missing\"\ncreto.node = mine");
        var configuration = CretoConfiguration.Reference.WithFile(file);

        var warning = Assert.Single(configuration.Warnings()).Sentence;

        Assert.Contains($"{file}:1:1: there is no file", warning, StringComparison.Ordinal);
        Assert.Contains("missing\"", warning, StringComparison.Ordinal);
        Assert.Equal("mine", configuration.ToSettings().Node);
    }

    [Fact]
    public void A_missing_file_that_a_section_includes_is_a_warning_too() => Assert.Contains(
        "there is no file",
        Assert.Single(CretoConfiguration.Reference
            .WithFile(_folder.Write("node.conf", "creto {\n  include \"peers.conf\"\n}")).Warnings()).Sentence,
        StringComparison.Ordinal);

    [Fact]
    public void A_file_may_be_included_without_its_extension()
    {
        _folder.Write("base.conf", "creto.node = base");

        Assert.Equal("base", CretoSettings.Load(_folder.Write("node.conf", "include \"base\"")).Node);
    }

    [Theory]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    [InlineData("utf-8")]
    public void A_text_is_read_as_its_byte_order_mark_says(string name)
    {
        var encoding = System.Text.Encoding.GetEncoding(name);
        byte[] bytes = [.. encoding.GetPreamble(), .. encoding.GetBytes("creto.node = \"nœud\"\r\n")];

        Assert.Equal("nœud", CretoSettings.Load(_folder.Write("node.conf", bytes)).Node);
    }

    [Fact]
    public void Lines_may_end_in_a_carriage_return_alone() => Assert.Equal(
        "mine", CretoSettings.Load(_folder.Write("node.conf", "# our node\rcreto.node = mine\r")).Node);

    [Fact]
    public void A_file_may_mix_its_line_endings() => Assert.Equal(
        "mine", CretoSettings.Load(_folder.Write("node.conf", "# a\r\n# b\n# c\rcreto.node = mine")).Node);

    [Fact]
    public void Invalid_bytes_behind_a_byte_order_mark_are_refused()
    {
        var file = _folder.Write("node.conf", [0xEF, 0xBB, 0xBF, .. "creto.node = n"u8, 0xE9]);

        var refusal = Assert.Throws<CretoConfigurationException>(() => CretoSettings.Load(file));

        Assert.Contains("neither UTF-8", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_value_after_an_include_overrides_the_included_value()
    {
        _folder.Write("other.conf", "creto.node = other");

        var before = _folder.Write("a.conf", "include \"other.conf\"\ncreto.node = mine");
        var after = _folder.Write("b.conf", "creto.node = mine\ninclude \"other.conf\"");

        Assert.Equal("mine", CretoSettings.Load(before).Node);
        Assert.Equal("other", CretoSettings.Load(after).Node);
    }

    [Fact]
    public void A_file_that_includes_itself_is_refused()
    {
        _folder.Write("b.conf", "\ninclude \"a.conf\"");
        var file = _folder.Write("a.conf", "include \"b.conf\"");

        var problem = Assert.Single(CretoConfiguration.Reference.Check(file));

        Assert.Equal((Path.Combine(_folder.Path, "b.conf"), 2), (problem.Origin.Source, problem.Origin.Line));
        Assert.EndsWith("includes itself.", problem.Sentence, StringComparison.Ordinal);
    }

    [Fact]
    public void Files_that_include_more_and_more_files_are_refused()
    {
        for (var i = 0; i < 8; i++)
            _folder.Write($"{i}.conf", string.Concat(Enumerable.Repeat($"include \"{i + 1}.conf\"\n", 20)));
        _folder.Write("8.conf", "a = 1");

        Assert.Contains("at most 1000 files", Refusal(Path.Combine(_folder.Path, "0.conf")), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("include required(\"missing.conf\")", "there is no file ")]
    [InlineData("include url(\"http://localhost/\")", "include url(...) is not supported: only files can be included")]
    [InlineData("include classpath(\"a\")", "include classpath(...) is not supported: only files can be included")]
    [InlineData("include missing.conf", "expected the name of a file in double quotes after include")]
    [InlineData("include file(\"missing.conf\"", "expected )")]
    public void A_wrong_include_is_refused_where_it_is_written(string include, string why)
    {
        var file = _folder.Write("node.conf", "\n" + include);

        var problem = Assert.Single(CretoConfiguration.Reference.Check(file));

        Assert.Contains(why, problem.Sentence, StringComparison.Ordinal);
        Assert.Equal((file, 2), (problem.Origin.Source, problem.Origin.Line));
    }

    [Fact]
    public void A_problem_in_an_included_file_names_that_file()
    {
        var other = _folder.Write("other.conf", "\n\ncreto.circuit-breaker.timeout = 30");

        var file = _folder.Write("node.conf", "include \"other.conf\"");

        var sentence = Assert.Single(CretoConfiguration.Reference.Check(file)).Sentence;

        Assert.StartsWith($"{other}:3:33: creto.circuit-breaker.timeout is 30; ", sentence, StringComparison.Ordinal);
    }

    [Fact]
    public void At_most_16_files_may_include_each_other_in_a_row()
    {
        var files = Enumerable.Range(1, 16).Select(i => _folder.Write($"{i}.conf", $"include \"{i + 1}.conf\""))
            .ToList();
        _folder.Write("17.conf", "creto.node = last");

        Assert.Equal("last", CretoSettings.Load(files[1]).Node);
        var refused = Assert.Throws<CretoConfigurationException>(() => CretoSettings.Load(files[0]));
        Assert.Contains("at most 16 files", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_file_of_more_than_16_MiB_is_refused()
    {
        var file = _folder.Write("node.conf", "");
        using (var stream = File.OpenWrite(file))
            stream.SetLength((16 * 1024 * 1024) + 1);

        var refused = Assert.Throws<CretoConfigurationException>(() => CretoSettings.Load(file));

        Assert.Contains("longer than 16777216 bytes", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_missing_file_is_refused()
    {
        var file = Path.Combine(_folder.Path, "missing.conf");

        Assert.StartsWith($"{file}: there is no file ", Refusal(file), StringComparison.Ordinal);
    }

    [Fact]
    public void A_folder_is_refused_as_a_file() =>
        Assert.Contains("cannot be read", Refusal(_folder.Path), StringComparison.Ordinal);

    [Theory]
    [InlineData("")]
    [InlineData("a\0b")]
    public void An_invalid_file_name_is_refused(string name) =>
        Assert.Contains("is not the name of a file", Refusal(name), StringComparison.Ordinal);

    [Theory]
    [InlineData(new byte[] { 0x61, 0x3d, 0xff, 0xfe })]
    public void Bytes_that_are_not_text_are_refused(byte[] bytes) =>
        Assert.Contains("is neither UTF-8 text", Refusal(_folder.Write("node.conf", bytes)), StringComparison.Ordinal);

    [Fact]
    public void A_watched_file_that_becomes_unreadable_counts_as_changed_once_and_not_as_empty()
    {
        var read = Assert.Single(CretoConfiguration.Reference.WithFile(_folder.Write("node.conf", "a = 1")).Files);
        _folder.Write("node.conf", [0x61, 0x3d, 0xff, 0xfe]);

        var damaged = read.ReadAgain();

        Assert.NotEqual(read, damaged);
        Assert.Equal(damaged, read.ReadAgain());
        Assert.False(damaged.IsEmpty);
    }

    [Fact]
    public void A_byte_order_mark_and_both_line_endings_make_no_difference()
    {
        var text = File.ReadAllText(Texts.Shipped("demo.conf"));
        byte[] marked = [0xef, 0xbb, 0xbf, .. System.Text.Encoding.UTF8.GetBytes(text.ReplaceLineEndings("\r\n"))];

        Assert.Equal(
            CretoSettings.Load(Texts.Shipped("demo.conf")), CretoSettings.Load(_folder.Write("node.conf", marked)));
    }

    [Fact]
    public void Later_files_override_earlier_files()
    {
        var low = _folder.Write("low.conf", "creto { node = low, circuit-breaker.timeout = 7s }");
        var high = _folder.Write("high.conf", "creto.node = high");

        var settings = CretoSettings.Load(low, high);

        Assert.Equal(("high", TimeSpan.FromSeconds(7)), (settings.Node, settings.Default.Circuit.OpenTimeout));
    }

    [Fact]
    public void Without_files_the_settings_are_the_reference() =>
        Assert.Equal(CretoSettings.Reference, CretoSettings.Load());

    private static string Refusal(string file) =>
        Assert.Throws<CretoConfigurationException>(() => CretoSettings.Load(file)).Message;
}
