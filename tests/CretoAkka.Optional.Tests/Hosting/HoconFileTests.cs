using Akka.Hosting;
using CretoAkka.Configuration;

namespace CretoAkka.Hosting.Tests;

[Trait("Rule", "settings")]
public sealed class HoconFileTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("creto-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task A_file_gives_a_host_the_settings_that_a_check_of_it_sees()
    {
        var file = Path.Combine(_folder.FullName, "reference.conf");
        await File.WriteAllTextAsync(file, """
            creto {
              node = "node-1"
              circuit-breaker {
                timeout = 10s
                timeout = ${?CRETO_TEST_THAT_IS_NOT_SET}
                peers { "node-2" { address = "akka.tcp://node-2@127.0.0.1:2552/user/replica" }, "node-3" {} }
              }
            }
            akka.actor.provider = remote
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
            """);

        await using var node = await Node.StartAsync((akka, _) => akka
            .AddHocon("creto.circuit-breaker.failure-threshold = 7", HoconAddMode.Append)
            .AddCretoHoconFile(file)
            .WithCircuitBreakers());

        var expected = CretoConfiguration.Reference.WithFile(file)
            .WithValue("creto.circuit-breaker.failure-threshold", "7").ToSettings();
        Assert.Equal(expected, node.Circuits.Settings);
        Assert.Equal("node-1", node.Circuits.Self.Value);
    }

    [Fact]
    public async Task A_value_that_akka_cannot_use_is_refused_before_akka_starts()
    {
        var file = Path.Combine(_folder.FullName, "node.conf");
        await File.WriteAllTextAsync(file, "akka.remote.dot-netty.tcp.port = 70000");

        var thrown = await Assert.ThrowsAsync<CretoConfigurationException>(
            () => Node.StartAsync((akka, _) => akka.AddCretoHoconFile(file)));

        Assert.Equal(
            $"{file}:1:34: akka.remote.dot-netty.tcp.port is 70000; expected a port from 0 to 65535.", thrown.Message);
    }
}
