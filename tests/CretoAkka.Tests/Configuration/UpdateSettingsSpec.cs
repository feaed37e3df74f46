using CretoAkka.Calls;
using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Latency;
using CretoAkka.Peers;
using CretoAkka.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Tests.Configuration;

/// <summary>Settings that change while the node runs.</summary>
[Trait("Rule", "settings")]
public sealed class UpdateSettingsSpec() : CircuitTestKit(TestSettings.Peer with
{
    AdaptiveTimeout = new AdaptiveTimeoutPolicy { BaseTimeout = TimeSpan.FromSeconds(2) },
})
{
    private static readonly PeerId Node2 = "node-2";

    [Fact]
    public void A_lowered_threshold_counts_the_earlier_failures()
    {
        Fail(Node2, 2);
        Assert.True(Update(Node2, c => c with { FailureThreshold = 2 }));
        Assert.Equal(CircuitState.Closed, Circuits.GetState(Node2)); // Only a failure trips.
        Fail(Node2, 1);
        Assert.Equal(CircuitState.Open, Circuits.GetState(Node2));
    }

    [Fact]
    public void A_running_deadline_stays_and_the_next_uses_the_new_setting()
    {
        Fail(Node2, 3);
        Update(Node2, c => c with { OpenTimeout = TestSettings.OpenTimeout * 2 });
        Pass(TestSettings.OpenTimeout);
        Assert.Equal(CircuitState.HalfOpen, Circuits.GetState(Node2));

        Fail(Node2, 1);
        Pass(TestSettings.OpenTimeout);
        Assert.Equal(CircuitState.Open, Circuits.GetState(Node2));
        Pass(TestSettings.OpenTimeout);
        Assert.Equal(CircuitState.HalfOpen, Circuits.GetState(Node2));
    }

    [Fact]
    public void A_change_is_published_once_and_equal_settings_change_nothing()
    {
        Circuits.AddPeer(Node2);
        var before = Circuits.GetSettings(Node2);
        Assert.False(Circuits.UpdateSettings(Node2, before with { }));
        var generation = Circuits.GetStats(Node2).Generation;

        var after = before with { RequestTimeout = before.RequestTimeout * 2 };
        Assert.True(Circuits.UpdateSettings(Node2, after));
        Assert.False(Circuits.UpdateSettings(Node2, after with { }));

        Assert.Equal(new SettingsChanged(Node2, before, after), ExpectMsg<SettingsChanged>());
        Settle();
        ExpectNoMsg(TimeSpan.Zero);
        Assert.Equal((generation, after), (Circuits.GetStats(Node2).Generation, Circuits.GetSettings(Node2)));
    }

    [Fact]
    public void Invalid_settings_change_nothing_and_the_error_names_the_key()
    {
        Circuits.AddPeer(Node2);
        var wrong = Assert.Throws<CretoConfigurationException>(
            () => Update(Node2, c => c with { SuccessThreshold = 5, FailureThreshold = 0 }));

        Assert.Contains("peers.node-2.failure-threshold is 0", wrong.Message, StringComparison.Ordinal);
        Assert.Equal(TestSettings.Peer.Circuit, Circuits.GetSettings(Node2).Circuit);
        Assert.Throws<ArgumentException>(() => Update("stranger", c => c));
        Assert.Throws<ArgumentException>(() => Circuits.UpdateSettings(
            Node2, Circuits.GetSettings(Node2) with { Address = "akka.tcp://b@b:1/user/replica" }));
    }

    [Fact]
    public void A_new_mode_applies_but_a_forced_state_stays()
    {
        Circuits.AddPeer(Node2);
        Update(Node2, c => c with { Mode = CircuitMode.ObserveOnly });
        Fail(Node2, 10);
        Assert.Equal(
            (CircuitState.Closed, CircuitMode.ObserveOnly),
            (Circuits.GetState(Node2), Circuits.GetStats(Node2).Mode));

        Circuits.ForceOpen(Node2);
        Update(Node2, c => c with { Mode = CircuitMode.Automatic });
        Assert.Equal(CircuitMode.ForcedOpen, Circuits.GetStats(Node2).Mode);
        Circuits.Reset(Node2);
        Assert.Equal(CircuitMode.Automatic, Circuits.GetStats(Node2).Mode);
    }

    [Fact]
    [Trait("Rule", "timeouts")]
    public void An_adaptive_timeout_uses_the_new_settings_and_keeps_its_samples()
    {
        for (var i = 0; i < 10; i++)
            Circuits.RecordSuccess(Node2, TimeSpan.FromMilliseconds(300));
        Pass(TimeSpan.FromMilliseconds(20));
        Assert.Equal(TimeSpan.FromMilliseconds(600), Circuits.GetTimeout(Node2));

        var settings = Circuits.GetSettings(Node2);
        Circuits.UpdateSettings(
            Node2, settings with { AdaptiveTimeout = settings.AdaptiveTimeout! with { Multiplier = 3 } });
        Pass(TimeSpan.FromMilliseconds(20));
        Assert.Equal(TimeSpan.FromMilliseconds(900), Circuits.GetTimeout(Node2));

        Circuits.UpdateSettings(Node2, settings with { AdaptiveTimeout = null });
        Pass(TimeSpan.FromMilliseconds(20));
        Assert.Equal(
            (TestSettings.RequestTimeout, 0), (Circuits.GetTimeout(Node2), Circuits.GetLatencyStats(Node2).Samples));

        Circuits.UpdateSettings(Node2, settings);
        Pass(TimeSpan.FromMilliseconds(20));
        Assert.Equal(TimeSpan.FromSeconds(2), Circuits.GetTimeout(Node2));
    }

    [Fact]
    [Trait("Rule", "timeouts")]
    public void A_timeout_that_becomes_adaptive_later_loses_no_sample()
    {
        var all = Circuits.Settings.Default;
        Circuits.UpdateSettings(all with { AdaptiveTimeout = null });
        Circuits.AddPeer(Node2);
        Circuits.UpdateSettings(all);
        Pass(TimeSpan.FromMilliseconds(20));

        for (var i = 0; i < 10; i++)
            Circuits.RecordSuccess(Node2, TimeSpan.FromMilliseconds(300));
        Pass(TimeSpan.FromMilliseconds(20));
        Assert.Equal(TimeSpan.FromMilliseconds(600), Circuits.GetTimeout(Node2));
    }

    [Fact]
    [Trait("Rule", "timeouts")]
    public void After_the_sample_count_changes_the_timeout_stays_until_there_are_enough_samples_again()
    {
        for (var i = 0; i < 10; i++)
            Circuits.RecordSuccess(Node2, TimeSpan.FromMilliseconds(300));
        Pass(TimeSpan.FromMilliseconds(20));
        var settings = Circuits.GetSettings(Node2);
        Circuits.UpdateSettings(
            Node2, settings with { AdaptiveTimeout = settings.AdaptiveTimeout! with { MaxSamples = 50 } });
        Circuits.RecordSuccess(Node2, TimeSpan.FromMilliseconds(100));
        Pass(TimeSpan.FromMilliseconds(20));
        Assert.Equal(TimeSpan.FromMilliseconds(600), Circuits.GetTimeout(Node2));
    }

    [Fact]
    public void A_new_base_timeout_applies_while_there_are_too_few_samples()
    {
        Circuits.AddPeer(Node2);
        var settings = Circuits.GetSettings(Node2);
        Circuits.UpdateSettings(Node2, settings with
        {
            AdaptiveTimeout = settings.AdaptiveTimeout! with { BaseTimeout = TimeSpan.FromSeconds(4) },
        });
        Pass(TimeSpan.FromMilliseconds(20));
        Assert.Equal(TimeSpan.FromSeconds(4), Circuits.GetTimeout(Node2));
    }

    [Fact]
    public void New_common_settings_apply_to_later_peers_but_not_to_peers_with_their_own()
    {
        Circuits.AddPeer(Node2);
        Circuits.AddPeer("own");
        Update("own", c => c with { FailureThreshold = 9 });

        var all = Circuits.Settings.Default;
        Assert.True(Circuits.UpdateSettings(all with { Circuit = all.Circuit with { FailureThreshold = 1 } }));
        Fail(Node2, 1);
        Fail("own", 1);
        Fail("later", 1);

        Assert.Equal(
            [CircuitState.Open, CircuitState.Closed, CircuitState.Open],
            new PeerId[] { Node2, "own", "later" }.Select(Circuits.GetState));
        Assert.False(Circuits.UpdateSettings(Circuits.Settings.Default));
    }

    [Fact]
    public void A_peer_that_is_removed_and_added_again_gets_the_common_settings()
    {
        Circuits.AddPeer(Node2);
        Update(Node2, c => c with { FailureThreshold = 9 });
        Circuits.RemovePeer(Node2);
        Circuits.AddPeer(Node2);
        Assert.Equal(TestSettings.Peer.Circuit.FailureThreshold, Circuits.GetSettings(Node2).Circuit.FailureThreshold);
    }

    [Fact]
    public void A_rule_that_is_switched_on_trips_from_then_on()
    {
        Circuits.AddPeer(Node2);
        Circuits.UpdateSettings(
            Node2, Circuits.GetSettings(Node2) with { CallFailureRate = new FailureRateRule(0.5, 4, 10, null) });
        foreach (var outcome in new[] { Outcome.Success, Outcome.Failure, Outcome.Success, Outcome.Failure })
        {
            Assert.True(Circuits.TryAcquire(Node2, out var permit));
            Circuits.Complete(permit, outcome);
        }
        Assert.Equal(TransitionCause.FailureRate, Circuits.GetStats(Node2).Cause);
    }

    [Fact]
    public void A_settings_command_gets_a_reply()
    {
        Circuits.AddPeer(Node2);
        var settings = Circuits.GetSettings(Node2);
        var bad = settings with { RequestTimeout = TimeSpan.Zero };
        var sender = CreateTestProbe(); // Unlike the test actor, this probe receives no events.
        foreach (var told in new[] { settings, settings with { RequestTimeout = TimeSpan.FromSeconds(3) }, bad })
            Circuits.Supervisor.Tell(new PeerProtocol.UpdateSettings(Node2, told), sender);

        var replies = sender.ReceiveWhile(
            r => r as IReply, TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(10), msgs: 3);
        Assert.Equal(
            [new PeerProtocol.SettingsUpdated(Node2, false), new PeerProtocol.SettingsUpdated(Node2, true)],
            replies.Take(2));
        Assert.Contains(
            "request-timeout", Assert.IsType<PeerProtocol.PeerRefused>(replies[2]).Reason, StringComparison.Ordinal);
    }

    private bool Update(PeerId peer, Func<CircuitPolicy, CircuitPolicy> change)
    {
        var settings = Circuits.GetSettings(peer);
        return Circuits.UpdateSettings(peer, settings with { Circuit = change(settings.Circuit) });
    }
}
