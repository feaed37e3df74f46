using Akka.Configuration;
using Akka.Remote;
using CretoAkka.Configuration;

namespace CretoAkka.Tests.Configuration;

[Trait("Rule", "settings")]
public sealed class ProfileTests
{
    public static readonly TheoryData<string, int, double, int, double> Profiles = new()
    {
        { "high-performance.conf", 10, 15, 2, 5 },
        { "unreliable.conf", 3, 60, 2, 20 },
        { "critical.conf", 2, 120, 5, 10 },
        { "classic.conf", 5, 30, 2, 10 },
        { "lan.conf", 5, 15, 2, 5 },
        { "wan.conf", 5, 60, 2, 20 },
        { "raft.conf", 3, 0.5, 2, 10 },
        { "demo.conf", 5, 3, 2, 2 },
    };

    [Fact]
    public void Every_profile_is_in_the_table_of_this_test()
    {
        var folder = Path.GetDirectoryName(Texts.Shipped("reference.conf"))!;
        var shipped = Directory.GetFiles(folder, "*.conf").Select(Path.GetFileName);

        string[] others =
        [
            "reference.conf", "sockets.conf", "tls.conf", "replica.conf", "node-1.conf", "node-2.conf", "node-3.conf",
            "node-4.conf"
        ];
        Assert.Equal(
            Profiles.Select(row => (string)row[0]).Concat(others).Order(StringComparer.Ordinal),
            shipped.Order(StringComparer.Ordinal));
    }

    [Theory]
    [MemberData(nameof(Profiles))]
    public void Each_profile_has_its_characteristic_values(
        string file, int failureThreshold, double timeout, int successThreshold, double requestTimeout)
    {
        var settings = CretoSettings.Load(Texts.Shipped(file)).Default;

        Assert.Equal(failureThreshold, settings.Circuit.FailureThreshold);
        Assert.Equal(TimeSpan.FromSeconds(timeout), settings.Circuit.OpenTimeout);
        Assert.Equal(successThreshold, settings.Circuit.SuccessThreshold);
        Assert.Equal(TimeSpan.FromSeconds(requestTimeout), settings.RequestTimeout);
    }

    [Theory]
    [MemberData(nameof(Profiles))]
    public void A_profile_gives_both_timeouts_of_a_call_the_same_start(
        string file, int failureThreshold, double timeout, int successThreshold, double requestTimeout)
    {
        _ = (failureThreshold, timeout, successThreshold);

        Assert.Equal(
            TimeSpan.FromSeconds(requestTimeout),
            CretoSettings.Load(Texts.Shipped(file)).Default.AdaptiveTimeout?.BaseTimeout);
    }

    [Theory]
    [InlineData("high-performance.conf")]
    [InlineData("unreliable.conf")]
    [InlineData("critical.conf")]
    [InlineData("lan.conf")]
    [InlineData("wan.conf")]
    [InlineData("demo.conf")]
    [InlineData("raft.conf")]
    public void Each_profile_is_valid_with_declared_members(string file) =>
        Assert.Empty(CretoConfiguration.Reference.WithFile(Texts.Shipped(file))
            .WithValue("creto.node", "node-1").WithValue("creto.quorum.members.node-1", "1").Check());

    [Fact]
    public void Every_profile_but_the_demos_comes_with_the_library_under_its_name() => Assert.Equal(
        Profiles.Select(row => (string)row[0]).Where(file => file != "demo.conf").Concat(["sockets.conf", "tls.conf"])
            .Order(StringComparer.Ordinal),
        CretoConfiguration.ProfileNames.Select(name => $"{name}.conf"));

    [Fact]
    public void A_profile_is_the_same_by_its_name_in_code_by_an_include_and_as_a_file() =>
        Assert.All(CretoConfiguration.ProfileNames, name =>
        {
            var file = CretoConfiguration.Reference.WithFile(Texts.Shipped($"{name}.conf")).ToConfig().ToString();

            Assert.Equal(file, CretoConfiguration.Reference.WithProfile(name).ToConfig().ToString());
            Assert.Equal(file, Texts.Over($"include \"{name}\"").ToConfig().ToString());
        });

    [Fact]
    public void A_file_includes_a_profile_by_its_name_and_overrides_it()
    {
        using var folder = new TemporaryFolder();
        Directory.CreateDirectory(Path.Combine(folder.Path, "wan")); // No file, so the name means the profile.
        var file = folder.Write("node.conf", "include \"wan\"\ncreto.circuit-breaker.success-threshold = 9");

        var settings = CretoSettings.Load(file).Default;

        Assert.Equal(TimeSpan.FromSeconds(60), settings.Circuit.OpenTimeout);
        Assert.Equal(9, settings.Circuit.SuccessThreshold);
        Assert.Empty(CretoConfiguration.Reference.WithFile(file).Warnings());
    }

    [Theory]
    [InlineData("wan", "wan.conf")]
    [InlineData("classic", "classic.conf")]
    [InlineData("classic.conf", "classic.conf")]
    public void A_file_beside_the_including_file_takes_precedence_over_a_profile_of_that_name(string name, string file)
    {
        using var folder = new TemporaryFolder();
        folder.Write(file, "creto.circuit-breaker.timeout = 42s");

        Assert.Equal(
            TimeSpan.FromSeconds(42),
            CretoSettings.Load(folder.Write("node.conf", $"include \"{name}\"")).Default.Circuit.OpenTimeout);
    }

    [Fact]
    public void A_value_says_which_profile_it_comes_from() => Assert.StartsWith(
        "profile wan:",
        CretoConfiguration.Reference.WithProfile("wan").Effective()
            .Single(setting => setting.Key == "creto.circuit-breaker.timeout").Origin.ToString(),
        StringComparison.Ordinal);

    [Theory]
    [InlineData("wna")]
    [InlineData("wan.conf")]
    [InlineData("")]
    public void An_unknown_profile_is_refused_with_the_list_of_known_profiles(string name) => Assert.Equal(
        $"the configuration: there is no profile \"{name}\"; expected one of classic, critical, high-performance,"
            + " lan, raft, sockets, tls, unreliable, wan.",
        Assert.Throws<CretoConfigurationException>(() => CretoConfiguration.Reference.WithProfile(name)).Message);

    [Fact]
    public void Raft_finds_a_hung_peer_before_an_election_and_cuts_off_no_call_before_one()
    {
        var settings = CretoConfiguration.Reference.WithProfile("raft").ToSettings();
        var (peer, checks) = (settings.Default, settings.Session);

        Assert.Equal(Core.Quorums.FaultModel.Crash, settings.Quorum.FaultModel);
        Assert.True(peer.Circuit.FailureThreshold * checks.KeepAlive + checks.MinTimeout < TimeSpan.FromSeconds(1));
        Assert.True(peer.AdaptiveTimeout!.MinTimeout >= TimeSpan.FromSeconds(2));
    }

    [Fact]
    public void The_tls_profile_sets_no_circuit_keys() =>
        Assert.Equal(CretoSettings.Reference, CretoSettings.Load(Texts.Shipped("tls.conf")));

    [Fact]
    public void Profiles_can_be_laid_over_each_other_and_the_last_wins()
    {
        var settings = CretoSettings.Load(Texts.Shipped("unreliable.conf"), Texts.Shipped("critical.conf"));

        Assert.Equal(2, settings.Default.Circuit.FailureThreshold);
        Assert.Equal(TimeSpan.FromSeconds(20), settings.Default.RequestTimeout);
    }

    [Theory]
    [InlineData("reference.conf")]
    [InlineData("demo.conf")]
    public void Akka_tries_a_peer_that_is_back_within_a_second(string file) =>
        Assert.Equal(
            TimeSpan.FromSeconds(1),
            CretoConfiguration.Reference.WithFile(Texts.Shipped(file)).ToConfig()
                .GetTimeSpan("akka.remote.retry-gate-closed-for"));

    [Fact]
    public void Each_node_writes_to_a_connection_of_its_own()
    {
        var akka = ConfigurationFactory.FromResource(
            "Akka.Remote.Configuration.Remote.conf", typeof(RemoteSettings).Assembly);

        Assert.True(new RemoteSettings(akka).UsePassiveConnections);
        Assert.False(
            new RemoteSettings(CretoConfiguration.Reference.ToConfig().WithFallback(akka)).UsePassiveConnections);
    }
}
