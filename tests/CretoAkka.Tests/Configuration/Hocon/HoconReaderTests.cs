using Akka.Configuration;
using Akka.Configuration.Hocon;
using CretoAkka.Configuration;

namespace CretoAkka.Tests.Configuration.Hocon;

[Trait("Rule", "settings")]
public sealed class HoconReaderTests
{
    public static readonly TheoryData<string, string> Forms = new()
    {
        { "a = 5s", "5s" },
        { "a: 5s", "5s" },
        { "a=5s", "5s" },
        { "a =\n  5s", "5s" },
        { "{ a = 5s }", "5s" },
        { "{\n a = 5s,\n}", "5s" },
        { "a = 4s, a = 5s", "5s" },
        { "\"a\" = \"5s\"", "5s" },
        { "a = 5s # comment } ] \" ${", "5s" },
        { "a = 5s // comment", "5s" },
        { "# first\n// second\na = 5s", "5s" },
        { "a = one  two", "one  two" },
        { "a = one \"two three\" four", "one two three four" },
        { "a = \"\"\"raw \\n \"text\" \"\"\"", "raw \\n \"text\" " },
        { "a = \"\"\"ends in a quote\"\"\"\"", "ends in a quote\"" },
        { "a = \"\\\"\\\\\\/\\b\\f\\n\\r\\t\\u0041\"", "\"\\/\b\f\n\r\tA" },
        { "\uFEFFa = 5s\r\n", "5s" },
        { "\uFEFFa = 1s\n\uFEFFa = 5s\n", "5s" },
        { "\uFEFFa = 5s\uFEFF# the second file\n", "5s" },
        { "\r\n\r\na = 5s\r\nb = 1\r\n", "5s" },
        { "b { c = 1 }\na = ${b.c}s", "1s" },
        { "a = ${b}\nb = later", "later" },
        { "include = 1\na = 5s", "5s" },
        { "b { c = 1 }a = 5s", "5s" },
        { "b\n{\n  c = 5s\n}\na = ${b.c}", "5s" },
        { "b\n# comment\n{ c = 5s }a = ${b.c}", "5s" },
        { "a = 5s\nb = null", "5s" },
        { "a = \"null\"", "null" },
        { "a = null and void", "null and void" },
        { "a = 1e+10", "1e+10" },
        { "a = -2.5E+3 ms", "-2.5E+3 ms" },
        { "a\n= 5s", "5s" },
        { "a # comment\n\n: 5s", "5s" },
        { "b c  d = 5s\na = ${\"b c  d\"}", "5s" },
        { "\"b\" c.d e { f = 5s }\na = ${b c.\"d e\".f}", "5s" },
        { "x = null\na = is ${x}", "is null" },
        { "x = null\na = ${?x}5s", "5s" },
    };

    [Theory]
    [MemberData(nameof(Forms))]
    public void The_usual_forms_are_read(string text, string expected) =>
        Assert.Equal(expected, Literal(CretoConfiguration.Reference.WithText(text, "t").ToConfig(), "a"));

    [Theory]
    [InlineData("a { b = 1 }\na { c = 2 }", "a.b", "1")]
    [InlineData("a { b = 1 }\na.c = 2", "a.c", "2")]
    [InlineData("a { b = 1 }\na = 5\na { c = 2 }", "a.b", null)]
    [InlineData("x { b = 1, c = 1 }\na = ${x} { c = 2 }", "a.c", "2")]
    [InlineData("x { b = 1, c = 1 }\na = ${x} { c = 2 }", "a.b", "1")]
    [InlineData("a { b = 1, c = ${a.b} }", "a.c", "1")]
    [InlineData("foo : { a : { c : 1 } }\nfoo : ${foo.a}\nfoo : { a : 2 }", "foo.c", "1")]
    [InlineData("foo : { a : { c : 1 } }\nfoo : ${foo.a}\nfoo : { a : 2 }", "foo.a", "2")]
    [InlineData("foo { a = x }\nfoo = ${foo.a}y", "foo", "xy")]
    [InlineData("x { b = ${a.c} }\na = ${x}\na.c = 1", "a.b", "1")]
    [InlineData("x { b { c = 1 } }\na = ${x}\na.b = 5\na.b { d = 2 }", "a.b.c", null)]
    public void Sections_are_merged(string text, string key, string? expected) =>
        Assert.Equal(expected, CretoConfiguration.Reference.WithText(text, "t").ToConfig().GetString(key));

    [Theory]
    [InlineData("a = [1, 2\n3,]", new[] { "1", "2", "3" })]
    [InlineData("a = []", new string[0])]
    [InlineData("a = [ ]", new string[0])]
    [InlineData("a = [\n  # none yet\n]", new string[0])]
    [InlineData("a = [1]\na += 2\na += \"3 4\"", new[] { "1", "2", "3 4" })]
    [InlineData("a += 1", new[] { "1" })]
    [InlineData("a = [1, null, 2]", new[] { "1", "2" })]
    [InlineData("a\n+= 1", new[] { "1" })]
    [InlineData("a = [1]\na = null\na += 2", new[] { "2" })]
    [InlineData("base.l = [1]\nd = ${base} { l += 2 }\na = ${d.l}", new[] { "1", "2" })]
    [InlineData("base.l = [1]\nd = ${base} { l += 2 }\nd = ${d} { l += 3 }\nd.l += 4\na = ${d.l}",
        new[] { "1", "2", "3", "4" })]
    [InlineData("x = [1]\na = ${x} [2]", new[] { "1", "2" })]
    [InlineData("a = [\n  \"x y\" # first\n  z\n]", new[] { "x y", "z" })]
    public void Lists_are_read(string text, string[] expected) =>
        Assert.Equal(expected, CretoConfiguration.Reference.WithText(text, "t").ToConfig().GetStringList("a"));

    [Fact]
    public void A_list_may_grow_by_any_number_of_items()
    {
        var text = string.Concat(Enumerable.Range(0, 5_000).Select(i => $"a += {i}\nb += {{ c = {i} }}\n"));

        var config = CretoConfiguration.Reference.WithText(text, "1").WithText("a += last", "2").ToConfig();

        Assert.Equal([.. Enumerable.Range(0, 5_000).Select(i => $"{i}"), "last"], config.GetStringList("a"));
        Assert.Equal(5_000, config.GetValue("b").GetArray().Count);
    }

    [Fact]
    public void A_substitution_in_an_appended_list_sees_the_items_appended_before_it() => Assert.Equal(
        Texts.Over("a = [1, [2, [1]]]").ToConfig().GetValue("a").ToString(),
        Texts.Over("a += 1\na += [2, ${a}]").ToConfig().GetValue("a").ToString());

    [Fact]
    public void An_item_may_refer_to_the_list_before_it() => Assert.Equal(
        ["1", "x", "2"],
        CretoConfiguration.Reference.WithText("b = x\na += 1\na += ${b}\na += 2", "t").ToConfig().GetStringList("a"));

    [Theory]
    [InlineData("creto.circuit-breaker.timeout = 3s\ncreto.circuit-breaker.timeout = null")]
    [InlineData("creto.circuit-breaker.backoff { factor = 3 }\ncreto.circuit-breaker.backoff = null")]
    [InlineData("creto.circuit-breaker { timeout = 3s, peers { a {} } }\ncreto { circuit-breaker = null }")]
    [InlineData("creto.circuit-breaker.peers { a { timeout = 3s } }\ncreto.circuit-breaker.peers.a = null")]
    [InlineData("creto.circuit-breaker.timeout = 3s\ncreto = null")]
    [InlineData("x { timeout = 3s }, creto.circuit-breaker = ${x}\ncreto.circuit-breaker.timeout = null")]
    [InlineData("creto.circuit-breaker.timeout = 3s\nx { timeout = null }, creto.circuit-breaker = ${x}")]
    [InlineData("creto.circuit-breaker.timeout = 3s\nx = null, creto.circuit-breaker.timeout = ${x}")]
    [InlineData("all { c {} }, creto.circuit-breaker.peers = ${all}\ncreto.circuit-breaker.peers.c = null")]
    public void Null_unsets_a_value_or_a_whole_section_so_that_the_defaults_are_in_force(string text)
    {
        Assert.Equal(CretoSettings.Reference, Texts.Read(text));
        var lines = text.Split('\n');
        Assert.Equal(CretoSettings.Reference, Texts.Over(lines[0]).WithText(lines[1], "2").ToSettings());
    }

    [Theory]
    [InlineData("a { b = 1, c = 1 }\na = null\na { c = 2 }", "a.b", null)]
    [InlineData("a { b = 1, c = 1 }\na = null\na { c = 2 }", "a.c", "2")]
    [InlineData("creto.session = null\na = ${creto.session.keep-alive}", "a", "1s")]
    [InlineData("x { b = 1 }\nx = null\na = ${?x.b}", "a", null)]
    [InlineData("x { b = 1, c = 1 }\na = ${x} { b = null }", "a.b", null)]
    [InlineData("x { b = 1 }\ny = ${x}\ny.b = null\na = ${?y.b}", "a", null)]
    [InlineData("x { b { c = 1 } }\na = ${x}\na.b = null\na.b { d = 2 }", "a.b.c", null)]
    [InlineData("x { b { c = 1 } }\na = ${x}\na.b = null\na.b { d = 2 }", "a.b.d", "2")]
    [InlineData("x { b { c = 1 } }\na = ${x}\na.b = null", "x.b.c", "1")]
    [InlineData("x = null\nx { b = 1 }\na { c = 2 }\na = ${x}", "a.c", "2")]
    [InlineData("x = null\na = 1\na = ${x}", "a", null)]
    [InlineData("creto.session.keep-alive = null\na = ${creto.session}", "a.keep-alive", "1s")]
    public void A_value_after_null_does_not_merge_with_earlier_values(string text, string key, string? expected) =>
        Assert.Equal(expected, CretoConfiguration.Reference.WithText(text, "t").ToConfig().GetString(key));

    private const string NoKey = "expected a key, in double quotes where it is not plain, found ";
    private const string NoEscape = "a \\ in quotes needs one of \" \\ / b f n r t, or u and four hex digits, "
        + "after it.";

    public static readonly TheoryData<string, string> Malformed = new()
    {
        { "a = [}", "node.conf:1:6: expected a value or ], found \"}\"." },
        { "a = [\"x\" }", "node.conf:1:10: expected a value or ], found \"}\"." },
        { "a { b = [ 1, 2 }", "node.conf:1:16: expected a value or ], found \"}\"." },
        { "a = ${", $"node.conf:1:7: {NoKey}the end of the text." },
        { "a = ${b", "node.conf:1:5: the ${ here is never closed." },
        { "a = ${b = c}", "node.conf:1:9: expected }, found \"=\"." },
        { "a = ${}", $"node.conf:1:7: {NoKey}\"}}\"." },
        { "a = $b", "node.conf:1:5: expected ${path}, or the text in double quotes, found \"$\"." },
        { "a {\n  b = 1", "node.conf:1:3: the { here is never closed." },
        { "a = [1, 2", "node.conf:1:5: the [ here is never closed." },
        { "a = \"x", "node.conf:1:5: the quote here is never closed." },
        { "a = \"x\n\"", "node.conf:1:5: the quote here is never closed." },
        { "a = \"\"\"x", "node.conf:1:5: the three quotes here are never closed." },
        { "a = 1 }", "node.conf:1:7: expected a key (there is no { that this would close), found \"}\"." },
        { "a=1 b=2", "node.conf:1:6: expected a value, or the text in double quotes, found \"=\"." },
        { "a = x {}", "node.conf:1:7: expected the end of the line or a comma, found \"{\"." },
        { "a = [1] x", "node.conf:1:9: expected the end of the line or a comma, found \"x\"." },
        { "x = {}\na = ${x} y", "node.conf:2:10: a text, a list and a section cannot be joined on one line." },
        { "a = ${NO_SUCH_KEY}", "node.conf:1:5: ${NO_SUCH_KEY} is neither a key nor an environment variable." },
        { "a = 1\nb = [] c {}", "node.conf:2:8: expected the end of the line or a comma, found \"c\"." },
        { "a = “x”", "node.conf:1:5: “ is a typographic quote; write the straight one, \"." },
        { "a =", "node.conf:1:4: expected a value for a, found the end of the text." },
        { "a {\n b =\n}", "node.conf:3:1: expected a value for a.b, found \"}\"." },
        { "a", "node.conf:1:2: expected = or { after the key a, found the end of the text." },
        { "= 1", $"node.conf:1:1: {NoKey}\"=\"." },
        { ".a = 1", $"node.conf:1:1: {NoKey}\".\"." },
        { "a. = 1", $"node.conf:1:3: {NoKey}\" \"." },
        { "a..b = 1", $"node.conf:1:3: {NoKey}\".\"." },
        { "a 1\nb = 2", "node.conf:1:4: expected = or { after the key \"a 1\", found the end of the line." },
        { "a = e+1", "node.conf:1:6: expected a value, or the text in double quotes, found \"+\"." },
        { "foo = ${foo.a}", "node.conf:1:7: ${foo.a} refers to itself." },
        { "a = x:y", "node.conf:1:6: expected a value, or the text in double quotes, found \":\"." },
        { "a = \"\\x\"", $"node.conf:1:6: {NoEscape}" },
        { "a = \"\\u12\"", $"node.conf:1:6: {NoEscape}" },
        { "a = \u0001", "node.conf:1:5: expected a value, or the text in double quotes, found \"\\u0001\"." },
        { "{ a = 1 } b = 2", "node.conf:1:11: expected nothing after the closing }, found \"b\"." },
        { "include \"other.conf\"", "node.conf:1:1: only a file can include a file, here \"other.conf\"." },
        { "\r\n\r\na = [}\r\n", "node.conf:3:6: expected a value or ], found \"}\"." },
        { "\uFEFFa = [}", "node.conf:1:6: expected a value or ], found \"}\"." },
    };

    [Theory]
    [MemberData(nameof(Malformed))]
    public void A_malformed_text_is_refused_with_its_location(string text, string sentence) =>
        Assert.Equal(sentence, Texts.Sentence(text));

    [Fact]
    public void The_reader_agrees_with_Akkas_parser()
    {
        foreach (var file in Directory.GetFiles(Path.GetDirectoryName(Texts.Shipped("reference.conf"))!, "*.conf"))
        {
            var ours = CretoConfiguration.Reference.WithFile(file).ToConfig();
            var sockets = File.ReadAllText(Texts.Shipped("sockets.conf")); // Akka cannot include a profile.
            var akkas = ConfigurationFactory.ParseString(
                    File.ReadAllText(file).Replace("include \"sockets\"", sockets, StringComparison.Ordinal))
                .WithFallback(ConfigurationFactory.ParseString(File.ReadAllText(Texts.Shipped("reference.conf"))));

            Assert.Equal(Flat(akkas.Root.GetObject()), Flat(ours.Root.GetObject()));
        }
    }

    // Returns the exact value. GetString would trim it.
    private static string Literal(Config config, string key) =>
        config.Root.GetObject().GetKey(key).Values.OfType<HoconLiteral>().Single().Value;

    private static SortedDictionary<string, string> Flat(HoconObject section, string above = "")
    {
        var flat = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (key, value) in section.Items)
        {
            if (value.GetObject() is { } inner)
                foreach (var (path, text) in Flat(inner, $"{above}{key}."))
                    flat[path] = text;
            else
                flat[above + key] = value.GetString();
        }
        return flat;
    }
}
