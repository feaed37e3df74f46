using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Setups;

[Trait("Rule", "settings")]
public sealed class SettingsInCodeTests : TwoNodes
{
    private static readonly CretoSettings Usual = CretoSettings.Reference;

    [Fact]
    public void A_node_with_a_wrong_value_does_not_start_and_names_the_key()
    {
        var settings = Usual with { Fallback = Usual.Fallback with { MaxQueueTime = Timeout.InfiniteTimeSpan } };
        using var system = Akka.Actor.ActorSystem.Create("node", Akka.Actor.BootstrapSetup.Create()
            .WithConfig("akka.loglevel = OFF").And(new PeerCircuitsSetup { Settings = settings }));

        var refusal = Assert.Throws<CretoConfigurationException>(() => PeerCircuits.Get(system));

        Assert.Equal("creto.circuit-breaker.fallback.max-queue-time", Assert.Single(refusal.Problems).Key);
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public async Task A_node_whose_limits_are_lifted_works_through_restarts(bool hasCallTimeout, bool isAdaptive)
    {
        var settings = Lifted(hasCallTimeout, isAdaptive);
        Start(settings: settings);
        var answer = new TaskCompletionSource<int>();
        var call = A.Circuits.ExecuteAsync("service", answer.Task.WaitAsync).AsTask();

        for (var restart = 0; restart < 3; restart++)
        {
            B.Kill();
            Network.PassUntil(() => State == CircuitState.Open, Seconds(5));
            Send(0, 2000);
            var waited = A.Circuits.SendAsync("b", 2000).AsTask();
            Pass(30);
            Network.Start("b", settings);
            Network.Introduce();
            Drain();
            await waited;
            Assert.Equal(Enumerable.Range(0, 2001), Numbers);
            Pass(3);
        }
        answer.SetResult(7);

        Assert.Equal(7, await call);
        Assert.Empty(A.Errors);
        Assert.True(A.Circuits.UpdateSettings(settings.Default with { EarlyProbes = false }));
    }

    [Fact]
    public void A_file_keeps_its_upper_bounds() => Assert.Throws<CretoConfigurationException>(
        () => CretoConfiguration.Reference.WithText("creto.circuit-breaker.call-timeout = 2d", "test").ToSettings());

    private static CretoSettings Lifted(bool hasCallTimeout, bool isAdaptive) => Usual with
    {
        MaxPeers = int.MaxValue,
        Default = Usual.Default with
        {
            CallTimeout = hasCallTimeout ? Timeout.InfiniteTimeSpan : null,
            RequestTimeout = hasCallTimeout ? Usual.Default.RequestTimeout : Timeout.InfiniteTimeSpan,
            AdaptiveTimeout = isAdaptive ? Usual.Default.AdaptiveTimeout : null,
            MaxConcurrentCalls = int.MaxValue,
        },
        Fallback = Usual.Fallback with
        {
            MaxQueueSize = int.MaxValue,
            MaxQueueBytes = long.MaxValue,
            MaxTotalBytes = long.MaxValue,
            MaxQueueTime = TimeSpan.MaxValue,
            MaxRetries = int.MaxValue,
            GracePeriod = TimeSpan.FromDays(30),
        },
        Session = Usual.Session with { StuckTimeout = Timeout.InfiniteTimeSpan },
    };
}
