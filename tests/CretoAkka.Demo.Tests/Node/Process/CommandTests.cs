using System.Net.Sockets;
using System.Text.Json;
using CretoAkka.Experiments.Tests.Proxies;
using CretoAkka.Replicas.Http;
using CretoAkka.Replicas.Nodes;
using CretoAkka.Replicas.Processes;

namespace CretoAkka.Node.Tests.Process;

/// <summary>Tests the executable's command line, one process at a time: four replicas keep two cores busy.</summary>
[Collection("process")]
[Trait("Category", "Release")]
public sealed class CommandTests
{
    [Fact]
    public async Task Operations_on_standard_input_print_what_was_read_alone()
    {
        await using var node = CretoTool.Start("--input", "-");
        await node.WriteAsync("PUT a 1\nPUT b two words\r\n# read\n\nGO a\nGET a\nGET b\n");

        Assert.True(await node.ExitAsync() == 0, node.AllOutput);

        Assert.Equal(["a = 1", "b = two words"], node.Output);
        Assert.Contains("line 5: expected PUT key value or GET key, not 'GO'.", node.Error);
        var summary = JsonElement.Parse(node.Error.Last());
        Assert.Equal(2, summary.GetProperty("committed").GetInt64());
        Assert.Equal(2, summary.GetProperty("reads").GetInt64());
        Assert.Equal("ok", summary.GetProperty("result").GetString());
    }

    [Fact]
    public async Task A_taken_port_is_one_sentence_and_status_2()
    {
        using var ports = HttpPorts.TakeFree(4, from: 25_000);
        var first = ports.First;
        ports.Dispose();
        using var taken = HttpPorts.Take(first + 1, 1);
        await using var node = CretoTool.Start("--http-port", $"{first}");

        Assert.Equal(2, await node.ExitAsync());

        Assert.Empty(node.Output);
        Assert.StartsWith(
            $"error: port {first + 1} is taken on 127.0.0.1;", Assert.Single(node.Error), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_replica_says_why_it_cannot_listen()
    {
        using var directory = new TemporaryDirectory();
        using var taken = new Loopback();
        new ClusterFiles(4, taken.Port, FreePorts.One()).Write(directory.Path);
        await using var node = CretoTool.Start("replica", "--config", directory["node-1.conf"]);

        Assert.Equal(2, await node.ExitAsync());

        var reason = new SocketException((int)SocketError.AddressAlreadyInUse).Message;
        Assert.Equal(
            $"error: Akka.Remote cannot listen at 127.0.0.1:{taken.Port}: {reason}", Assert.Single(node.Error));
    }

    [Theory]
    [InlineData("akka.loggers = [\"No.Such, Logger\"]", "Akka cannot start: Logger specified in config")]
    [InlineData(
        "akka.remote.dot-netty.tcp { enable-ssl = on, ssl.certificate.path = no-such.pfx }",
        "the configuration: akka.remote.dot-netty.tcp")]
    public async Task A_replica_does_not_blame_its_port_for_another_failure_to_start(string setting, string error)
    {
        using var directory = new TemporaryDirectory();
        new ClusterFiles(4, FreePorts.One(), FreePorts.One()).Write(directory.Path);
        await File.AppendAllLinesAsync(directory["node-1.conf"], [setting]);
        await using var node = CretoTool.Start("replica", "--config", directory["node-1.conf"]);

        Assert.Equal(2, await node.ExitAsync());

        Assert.StartsWith($"error: {error}", Assert.Single(node.Error), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--input", "no-such-file.txt")]
    [InlineData("--config", "no-such-file.conf")]
    [InlineData("--duration", "long")]
    [InlineData("config", "show", "no-such-file.conf")]
    public async Task An_invalid_command_line_prints_one_error_and_exits_with_status_2(params string[] arguments)
    {
        await using var node = CretoTool.Start(arguments);

        Assert.Equal(2, await node.ExitAsync());

        Assert.Empty(node.Output);
        Assert.StartsWith("error: ", Assert.Single(node.Error), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Settings_are_checked_and_shown()
    {
        var file = Path.Combine(Path.GetTempPath(), $"{Guid.NewGuid():N}.conf");
        await File.WriteAllTextAsync(file, "creto.circuit-breaker.timeout = 7s");
        try
        {
            await using var check = CretoTool.Start("config", "check", file);
            Assert.Equal(0, await check.ExitAsync());
            await using var show = CretoTool.Start("config", "show", file);
            Assert.Equal(0, await show.ExitAsync());

            Assert.Contains("no problems", Assert.Single(check.Output), StringComparison.Ordinal);
            var line = Assert.Single(
                show.Output, l => l.StartsWith("creto.circuit-breaker.timeout = 7s ", StringComparison.Ordinal));
            Assert.Contains(file, line, StringComparison.Ordinal);
        }
        finally
        {
            File.Delete(file);
        }
    }

    [Fact]
    public async Task A_wrong_setting_is_named_and_nothing_starts()
    {
        var file = Path.Combine(Path.GetTempPath(), $"{Guid.NewGuid():N}.conf");
        await File.WriteAllTextAsync(file, "creto.circuit-breaker.timeout = never");
        try
        {
            await using var node = CretoTool.Start("--config", file);

            Assert.Equal(2, await node.ExitAsync());

            Assert.Empty(node.Output);
            var error = Assert.Single(node.Error);
            Assert.StartsWith($"error: {file}:", error, StringComparison.Ordinal);
            Assert.Contains("creto.circuit-breaker.timeout is never", error, StringComparison.Ordinal);
        }
        finally
        {
            File.Delete(file);
        }
    }
}
