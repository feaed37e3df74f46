using System.Text;
using CretoAkka.Configuration;
using Microsoft.Extensions.Configuration;

namespace CretoAkka.Hosting.Tests;

[Trait("Rule", "settings")]
public sealed class SectionSizeTests
{
    [Fact]
    public async Task Json_with_more_values_than_a_hocon_file_may_have_is_refused()
    {
        var section = Json(peers: 34_000, others: 0).GetSection("Creto");

        var refusal = await Assert.ThrowsAsync<CretoConfigurationException>(
            () => Node.StartAsync((akka, _) => akka.WithCircuitBreakers(section)));

        Assert.Matches("Json.*at most 100000 values.*found 102000", refusal.Message);
    }

    [Fact]
    public async Task The_values_of_other_sections_do_not_count()
    {
        var section = Json(peers: 2, others: 100_001).GetSection("Creto");

        await using var node = await Node.StartAsync((akka, _) => akka.WithCircuitBreakers(section));

        Assert.Equal(2, node.Circuits.GetPeers().Count);
    }

    private static IConfigurationRoot Json(int peers, int others)
    {
        const string Peer = """{ "FailureThreshold": 3, "SuccessThreshold": 1, "Timeout": "5s" }""";
        var named = string.Join(',', Enumerable.Range(0, peers).Select(i => $"\"node-{i}\": {Peer}"));
        var json = $$"""
            { "Creto": { "CircuitBreaker": { "Peers": { {{named}} } } },
              "Other": [{{string.Join(',', Enumerable.Range(0, others))}}] }
            """;
        return new ConfigurationBuilder().AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes(json))).Build();
    }
}
