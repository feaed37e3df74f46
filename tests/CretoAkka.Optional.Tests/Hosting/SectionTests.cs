using Akka.Hosting;
using CretoAkka.Configuration;
using CretoAkka.Hosting.Layers;
using Microsoft.Extensions.Configuration;

namespace CretoAkka.Hosting.Tests;

[Trait("Rule", "settings")]
public sealed class SectionTests
{
    [Theory]
    [InlineData("CircuitBreaker:FailureThreshold")]
    [InlineData("circuit-breaker:failure-threshold")]
    [InlineData("CIRCUIT_BREAKER:FAILURE_THRESHOLD")]
    [InlineData("circuitBreaker:failureThreshold")]
    [InlineData("CIRCUITBREAKER:FAILURETHRESHOLD")]
    public void A_key_may_be_spelt_as_in_dotnet_as_in_hocon_or_as_in_an_environment(string key) =>
        Assert.Equal(7, Read((key, "7")).Default.Circuit.FailureThreshold);

    [Fact]
    public void A_name_of_a_peer_or_member_is_taken_as_it_is()
    {
        var settings = Read(
            ("CircuitBreaker:Peers:Node.Two:Timeout", "9s"),
            ("Node", "NodeOne"),
            ("Quorum:Members:NodeOne", "2"),
            ("Quorum:Members:0", "1"));

        Assert.Equal(TimeSpan.FromSeconds(9), settings.Peers["Node.Two"].Circuit.OpenTimeout);
        Assert.Equal((2, 1), (settings.Quorum.Members["NodeOne"], settings.Quorum.Members["0"]));
    }

    [Fact]
    public void A_peers_key_may_be_spelt_without_case_and_its_name_keeps_its_letters() => Assert.Equal(
        7, Read(("CIRCUITBREAKER:PEERS:Node-2:FAILURETHRESHOLD", "7")).Peers["Node-2"].Circuit.FailureThreshold);

    [Fact]
    public void Switches_and_lists_are_read_as_json_files_give_them()
    {
        var settings = Read(
            ("Session:Enabled", "False"),
            ("CircuitBreaker:FailureRate:Enabled", "True"),
            ("Dashboard:Nodes:0", "http://a:1"),
            ("Dashboard:Nodes:1", "http://b:2"));

        Assert.False(settings.Default.Session);
        Assert.NotNull(settings.Default.CallFailureRate);
        Assert.Equal(["http://a:1", "http://b:2"], settings.Dashboard.Nodes.AsEnumerable());
    }

    [Fact]
    public void Words_and_durations_may_be_written_as_dotnet_writes_them_and_names_stay_as_they_are()
    {
        var settings = Read(
            ("Node", "True"),
            ("Quorum:FaultModel", "Crash"),
            ("CircuitBreaker:Timeout", "00:00:12"),
            ("CircuitBreaker:Peers:b:Mode", "ObserveOnly"),
            ("CircuitBreaker:Peers:b:RequestTimeout", "00:00:01.5"));

        Assert.Equal(
            CretoConfiguration.Reference.WithText(
                """
                creto { node = "True", quorum.fault-model = crash, circuit-breaker.timeout = 12s }
                creto.circuit-breaker.peers.b { mode = observe-only, request-timeout = 1500ms }
                """, "test").ToSettings(),
            settings);
    }

    [Fact]
    public void An_invalid_setting_is_reported_with_its_location()
    {
        var problems = Over(("CircuitBreaker:Timeout", "30"), ("CircuitBreaker:Timeot", "30s")).Check();

        Assert.Equal(
            [
                "configuration Creto:CircuitBreaker:Timeot: creto.circuit-breaker.timeot is 30s; expected a known key (did you mean creto.circuit-breaker.timeout?).",
                "configuration Creto:CircuitBreaker:Timeout: creto.circuit-breaker.timeout is 30; "
                + "expected a duration with its unit (ms, s, m, h or d) from 1ms to 1d (did you mean 30s or 30ms?).",
            ],
            problems.Select(problem => problem.Sentence));
    }

    [Fact]
    public void An_instance_has_the_keys_of_the_root()
    {
        var over = Over(
            ("Instances:Bulk_1:CircuitBreaker:FailureThreshold", "2"),
            ("Instances:Bulk_1:CircuitBreaker:Peers:Node.Two:Timeout", "9s"));

        Assert.Equal(2, over.ToSettings("Bulk_1").Default.Circuit.FailureThreshold);
        Assert.Equal(TimeSpan.FromSeconds(9), over.ToSettings("Bulk_1").Peers["Node.Two"].Circuit.OpenTimeout);
    }

    [Theory]
    [InlineData("127.0.0.1:5002")]
    [InlineData("[fe80::1]:5002")]
    [InlineData("shop@host:2551")]
    public void A_name_may_end_in_a_port(string name)
    {
        var settings = Read(
            ("Node", name), ($"CircuitBreaker:Peers:{name}1:FailureThreshold", "2"), ($"Quorum:Members:{name}", "3"));

        Assert.Equal((2, 3), (settings.Peers[$"{name}1"].Circuit.FailureThreshold, settings.Quorum.Members[name]));
    }

    [Theory]
    [InlineData("an earlier provider")]
    [InlineData("a later provider")]
    [InlineData("HOCON")]
    [InlineData("the options")]
    public async Task A_variable_in_capitals_tunes_the_peer_that_is_named_in(string place)
    {
        var prefix = $"{Guid.NewGuid():N}_";
        Environment.SetEnvironmentVariable($"{prefix}CRETO__CIRCUITBREAKER__PEERS__STORE__TIMEOUT", "7s");
        var root = new ConfigurationBuilder().AddInMemoryCollection(Json("an earlier provider"))
            .AddCommandLine(["--Creto:CircuitBreaker:Peers:Store:SuccessThreshold=1"])
            .AddEnvironmentVariables(prefix).AddInMemoryCollection(Json("a later provider")).Build();
        var hocon = place == "HOCON" ? "creto.circuit-breaker.peers.store.failure-threshold = 2" : "creto {}";

        await using var node = await Node.StartAsync((akka, _) => akka.AddHocon(hocon, HoconAddMode.Prepend)
            .WithCircuitBreakers(root.GetSection("Creto"), options =>
            {
                if (place == "the options")
                    options.CircuitBreaker.Peers["store"] = new() { FailureThreshold = 2 };
            }));

        var (name, peer) = Assert.Single(node.Circuits.Settings.Peers);
        Assert.Equal(("store", 2, 7), (name.Value, peer.Circuit.FailureThreshold, peer.Circuit.OpenTimeout.Seconds));

        KeyValuePair<string, string?>[] Json(string at) =>
            at == place ? [new("Creto:CircuitBreaker:Peers:store:FailureThreshold", "2")] : [];
    }

    [Fact]
    public void A_name_with_a_port_is_kept_beside_the_same_name_without() => Assert.Equal(
        2, Read(("Node", "h"), ("Quorum:Members:h", "1"), ("Quorum:Members:h:81", "1")).Quorum.Members.Count);

    [Fact]
    public void A_later_provider_wins_in_any_spelling_and_can_replace_one_item_of_a_list()
    {
        var root = new ConfigurationBuilder()
            .AddInMemoryCollection([
                new("circuit_breaker:timeout", "1s"),
                new("Dashboard:Nodes:0", "http://a:1"), new("Dashboard:Nodes:1", "http://b:2")])
            .AddInMemoryCollection([new("CircuitBreaker:Timeout", "7s"), new("DASHBOARD:NODES:0", "http://c:3")])
            .Build();

        var settings = SectionLayer.Over(CretoConfiguration.Reference, "creto", new SectionSource(root).Read())
            .ToSettings();

        Assert.Equal(7, settings.Default.Circuit.OpenTimeout.Seconds);
        Assert.Equal(["http://c:3", "http://b:2"], settings.Dashboard.Nodes.AsEnumerable());
    }

    [Fact]
    public void An_absent_section_hides_nothing() =>
        Assert.Equal(CretoSettings.Reference, Read());

    private static CretoSettings Read(params (string Key, string Value)[] values) => Over(values).ToSettings();

    private static CretoConfiguration Over(params (string Key, string Value)[] values)
    {
        var configuration = new ConfigurationBuilder()
            .AddInMemoryCollection(values.Select(v => KeyValuePair.Create("Creto:" + v.Key, (string?)v.Value))).Build();
        var source = new SectionSource(configuration.GetSection("Creto"));
        return SectionLayer.Over(CretoConfiguration.Reference, "creto", source.Read());
    }
}
