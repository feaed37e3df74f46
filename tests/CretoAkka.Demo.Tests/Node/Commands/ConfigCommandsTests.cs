using CretoAkka.Node.Commands;

namespace CretoAkka.Node.Tests.Commands;

public sealed class ConfigCommandsTests : IDisposable
{
    private readonly string _file = Path.Combine(Path.GetTempPath(), $"{Guid.NewGuid():N}.conf");
    private readonly StringWriter _output = new() { NewLine = "\n" };
    private readonly StringWriter _error = new() { NewLine = "\n" };

    public void Dispose() => File.Delete(_file);

    [Theory]
    [InlineData("creto.circuit-breaker.timeout = never", "creto.circuit-breaker.timeout is never")]
    [InlineData("demo.tour.befor = 1s", "demo.tour.befor is not a known key")]
    [InlineData("demo.tour.before = NaNs", "demo.tour.before is 'NaNs'")]
    [InlineData("demo = 3", "demo is '3'; expected a section")]
    [InlineData("akka.loglevel = RUBBISH", "akka.loglevel is RUBBISH")]
    [InlineData("akka.cluster.seed-nodes = \"akka.tcp://a@b:1\"", "expected a list in [ ]")]
    [InlineData("creto { node = x, quorum.members { a = 1 } }", "creto.node is x; expected the name of a member")]
    public void An_invalid_configuration_is_reported_with_status_2(string text, string sentence)
    {
        Assert.Equal(2, Check(text));

        Assert.Empty(_output.ToString());
        var lines = _error.ToString().TrimEnd('\n').Split('\n');
        Assert.StartsWith($"{_file}:", lines[0], StringComparison.Ordinal);
        Assert.Contains(sentence, lines[0], StringComparison.Ordinal);
        Assert.Equal($"{_file}: 1 problem.", lines[^1]);
    }

    [Theory]
    [InlineData(
        "creto.circuit-breaker.timeout = 7s, circuit-breaker.timeout = 3s",
        "is 3s; expected this key inside the section creto")]
    [InlineData("", "has no section creto")]
    [InlineData("akka.loglevel = debug", "has no section creto")]
    [InlineData(
        "creto { node = a, circuit-breaker.peers.b.address = \"akka.tcp://b@127.0.0.1:1/user/b\" }",
        "no remote provider")]
    [InlineData(
        "creto { node = a, instances.bulk.circuit-breaker.peers.b.address = \"akka.tcp://b@127.0.0.1:1/user/b\" }",
        "no remote provider")]
    [InlineData(
        "creto.circuit-breaker.timeout = 7s, akka.cluster.seed-node = []", "did you mean akka.cluster.seed-nodes?")]
    [InlineData("creto.circuit-breaker.peers.b.address = \"akka.tcp://b@127.0.0.1:1/user/b\"", "no remote provider")]
    [InlineData(
        """
        creto.circuit-breaker.peers.b.address = "akka.tcp://b@127.0.0.1:2/user/b"
        creto.circuit-breaker.peers.c.address = "akka.tcp://c@127.0.0.1:3/user/c"
        akka.remote.dot-netty.tcp.port = 1
        """,
        "no remote provider")]
    [InlineData("demo.tour.before = 1s, creto.quorum.members { a = 1 }", "the demo cannot use this file: ")]
    [InlineData("demo.tour.before = 1s, creto.quorum.members { node-1 = 2, node-2 = 2 }", "expected node-3 too")]
    [InlineData(
        "demo.tour.before = 1s, creto.circuit-breaker.adaptive-timeout.base-timeout = 6s",
        "the demo cannot use this file: ")]
    [InlineData(
        "creto.quorum.members { b = 1, a = 1, c = 1, d = 1 }",
        "the actor system must be named after one of them: a, b, c, d.")]
    public void A_valid_but_suspicious_configuration_causes_one_warning(string text, string sentence)
    {
        Assert.Equal(0, Check(text));

        Assert.Equal($"{_file}: no problems.\n", _output.ToString());
        var warning = Assert.Single(_error.ToString().TrimEnd('\n').Split('\n'));
        Assert.StartsWith("warning: ", warning, StringComparison.Ordinal);
        Assert.Contains(sentence, warning, StringComparison.Ordinal);
        Assert.Contains(_file, warning, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("creto.circuit-breaker.timeout = 7s")]
    [InlineData("akka.actor.provider = remote, creto { node = a, circuit-breaker.peers.b.address = \"akka.tcp://b@127.0.0.1:1/user/b\" }")]
    [InlineData("creto { node = a, quorum.members { a = 1, b = 1, c = 1, d = 1 } }")]
    [InlineData("demo.tour.before = 1s\nakka.loglevel = debug")]
    [InlineData("demo.tour.before = 1s, creto.quorum.members { node-1 = 1, node-2 = 1, node-3 = 1, node-4 = 1 }")]
    [InlineData("creto.circuit-breaker.adaptive-timeout.base-timeout = 6s")]
    public void A_correct_configuration_has_no_problems_and_no_warnings(string text)
    {
        Assert.Equal(0, Check(text));

        Assert.Equal($"{_file}: no problems.\n", _output.ToString());
        Assert.Empty(_error.ToString());
    }

    [Theory]
    [InlineData("node2", 1)]
    [InlineData("NODE-2", 1)]
    [InlineData("node-2", 0)]
    [InlineData("client", 0)]
    public void A_member_whose_name_nearly_equals_that_of_a_peer_is_a_warning(string peer, int warnings)
    {
        Assert.Equal(0, Check($"creto {{ node = a, quorum.members {{ a = 1, b = 1, c = 1, node-2 = 1 }}, circuit-breaker.peers.{peer} {{}} }}"));

        var lines = _error.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(warnings, lines.Length);
        Assert.All(lines, line => Assert.Contains(
            $"the member node-2 has no peer, and the peer {peer} is no member", line, StringComparison.Ordinal));
    }

    [Fact]
    public void A_profile_is_checked_and_shown_by_its_name()
    {
        var (commands, wan) = (new ConfigCommands(), new FileInfo("wan"));

        Assert.Equal((0, 0), (commands.Check(wan, _output, _error), commands.Show(wan, _output, _error)));

        Assert.StartsWith("wan: no problems.\n", _output.ToString(), StringComparison.Ordinal);
        Assert.Matches("creto.circuit-breaker.timeout = 60s +# profile wan:", _output.ToString());
        Assert.Empty(_error.ToString());
    }

    private int Check(string text)
    {
        File.WriteAllText(_file, text);
        return new ConfigCommands().Check(new FileInfo(_file), _output, _error);
    }
}
