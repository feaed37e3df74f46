using Akka.Event;
using CretoAkka.Circuits;
using CretoAkka.Configuration;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Configuration;

/// <summary>Replacing all settings of a running node.</summary>
[Trait("Rule", "settings")]
public sealed class ReplaceSettingsSpec() : CircuitTestKit(Texts.Read(Before))
{
    private const string Before = """
        creto {
          node = a
          circuit-breaker.peers { b {}, c { timeout = 3s } }
          quorum { epoch = 1, members { a = 1, b = 1, c = 1 } }
        }
        """;

    [Fact]
    public void Changes_take_effect_and_one_log_entry_names_them_all()
    {
        Sys.EventStream.Subscribe(TestActor, typeof(Warning));
        Sys.EventStream.Unsubscribe(TestActor, typeof(CircuitProtocol.IEvent));

        Assert.True(Update("""
            creto.circuit-breaker { timeout = 7s, peers { c.timeout = 4s, d.address = "akka://d/user/x", b = null } }
            creto.dashboard { allow-control = on, token = 0123456789abcdef }
            creto.quorum.max-open = 0
            """));

        Assert.Equal(
            "Settings changed: creto.circuit-breaker.timeout 30s -> 7s, creto.quorum.max-open auto -> 0, "
            + "creto.dashboard.allow-control off -> on, creto.dashboard.token \"\" -> \"***\", "
            + "creto.circuit-breaker.peers.b { } -> none, creto.circuit-breaker.peers.c.timeout 3s -> 4s, "
            + "creto.circuit-breaker.peers.d none -> \"akka://d/user/x\"",
            $"{ExpectMsg<Warning>().Message}");
        Assert.Equal(["c", "d"], Circuits.GetPeers().Select(peer => peer.Peer.Value));
        Assert.Equal(TimeSpan.FromSeconds(4), Circuits.GetSettings("c").Circuit.OpenTimeout);
        Assert.Equal(TimeSpan.FromSeconds(7), Circuits.GetSettings("d").Circuit.OpenTimeout);
        Assert.Equal(0, Circuits.GetQuorum().Limit);
        Assert.True(Circuits.Settings.Dashboard.AllowControl);
        Settle();
        ExpectNoMsg(TimeSpan.Zero);
    }

    [Fact]
    public void Equal_settings_change_nothing() => Assert.False(Update(""));

    [Theory]
    [InlineData("creto.session.keep-alive = 2s", "keep-alive is 2s; expected 1s until this node restarts")]
    [InlineData("creto.circuit-breaker.fallback.max-retries = 5", "max-retries is 5; expected 3 until this node")]
    [InlineData("creto.circuit-breaker.peers.c.session = off", "peers.c.session is off; expected on until this")]
    [InlineData("creto.quorum.members.d = 1", "epoch is 1; expected more than 1, because the members changed")]
    [InlineData("creto.quorum { epoch = 2, members = null }", "creto.quorum.members is none; expected members")]
    public void If_one_setting_cannot_change_none_does(string text, string sentence)
    {
        var thrown = Assert.Throws<CretoConfigurationException>(
            () => Update($"{text}\ncreto.circuit-breaker.timeout = 7s"));

        Assert.Contains(sentence, Assert.Single(thrown.Problems).Sentence, StringComparison.Ordinal);
        Assert.Equal(Texts.Read(Before), Circuits.Settings);
        Assert.Equal(TimeSpan.FromSeconds(30), Circuits.GetSettings("b").Circuit.OpenTimeout);
    }

    [Fact]
    public void Other_members_of_a_higher_epoch_take_effect()
    {
        Assert.True(Update("creto.quorum { epoch = 2, members.d = 3 }\ncreto.circuit-breaker.peers.d {}"));

        Assert.Equal((2, 3), (Circuits.GetQuorum().Membership!.Epoch, Circuits.GetQuorum().Membership!.WeightOf("d")));
    }

    [Fact]
    public void A_peer_that_an_operator_gave_settings_keeps_them()
    {
        var own = Circuits.GetSettings("b") with { RequestTimeout = TimeSpan.FromSeconds(9) };
        Circuits.UpdateSettings("b", own);

        Assert.True(Update("creto.circuit-breaker.request-timeout = 5s"));

        Assert.Equal(own, Circuits.GetSettings("b"));
        Assert.Equal(TimeSpan.FromSeconds(5), Circuits.GetSettings("c").RequestTimeout);
    }

    [Fact]
    public void A_peer_that_was_added_in_code_stays_when_the_settings_name_it_no_more()
    {
        Circuits.AddPeer("d", "akka://d/user/x");
        Assert.True(Update("creto.circuit-breaker.peers.d.timeout = 4s"));
        Assert.Equal(TimeSpan.FromSeconds(4), Circuits.GetSettings("d").Circuit.OpenTimeout);

        Assert.True(Update(""));

        Assert.Equal("akka://d/user/x", Circuits.FindPeer("d")?.Address);
        Assert.Equal(TimeSpan.FromSeconds(30), Circuits.GetSettings("d").Circuit.OpenTimeout);
    }

    [Fact]
    public void A_peer_that_the_settings_tuned_first_keeps_the_address_that_code_gave_it()
    {
        Circuits.AddPeer("b", "akka://b/user/x");

        Assert.True(Update("creto.circuit-breaker.peers.b = null"));

        Assert.Equal("akka://b/user/x", Circuits.FindPeer("b")?.Address);
    }

    [Fact]
    public void A_peer_that_was_used_before_the_settings_tuned_it_outlives_its_section()
    {
        const string strangers = "creto.quorum.max-unknown-peers = 1";
        Assert.True(Update(strangers));
        Circuits.RecordSuccess("d");
        Assert.True(Update($"{strangers}\ncreto.circuit-breaker.peers.d {{}}"));

        Assert.True(Update(strangers));

        Assert.Equal(1, Circuits.FindPeer("d")?.Stats.Successes);
    }

    [Fact]
    public void A_peer_moves_to_its_new_address()
    {
        Assert.True(Update("creto.circuit-breaker.peers.b.address = \"akka://b/user/x\""));
        Assert.Equal("akka://b/user/x", Circuits.GetSettings("b").Address);

        Assert.True(Update("creto.circuit-breaker.peers.b.address = \"akka://b/user/y\""));
        Assert.Equal("akka://b/user/y", Circuits.GetSettings("b").Address);
    }

    private bool Update(string text) =>
        Circuits.UpdateSettings(Texts.Over(Before).WithText(text, "more.conf").ToSettings());
}
