using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.StandIns;

[Trait("Rule", "stand-ins")]
public class SelectAlternativesSpec : CircuitTestKit
{
    private static readonly PeerId[] All = ["failed", "good", "bad", "open", "new", "unknown"];

    [Fact]
    public void The_healthiest_peer_comes_first_and_open_failed_or_unknown_peers_are_left_out()
    {
        Circuits.AddPeer("failed");
        Circuits.AddPeer("new");
        for (var i = 0; i < 20; i++)
        {
            Circuits.RecordSuccess("good", TimeSpan.FromMilliseconds(10));
            Circuits.RecordSuccess("bad", TimeSpan.FromMilliseconds(10));
            Fail("bad", 2);
        }
        Circuits.ForceOpen("open");

        var alternatives = Circuits.SelectAlternatives("failed", All);
        Assert.Equal(["bad", "good", "new"], alternatives.Select(p => p.Value).Order());
        Assert.Equal("good", alternatives[0].Value);
        Assert.DoesNotContain("unknown", Circuits.GetStats().Keys.Select(p => p.Value));
    }

    [Fact]
    public void Recent_outcomes_count_and_old_successes_do_not()
    {
        for (var i = 0; i < 10_000; i++)
            Circuits.RecordSuccess("once-good");
        Do("good", successes: 100);
        for (var i = 0; i < 10; i++)
        {
            Fail("once-good", 2);
            Circuits.RecordSuccess("once-good");
            Fail("once-good", 2);
            Assert.Equal("good", Circuits.SelectAlternatives("failed", ["once-good", "good"])[0].Value);
            Circuits.RecordSuccess("once-good");
        }
    }

    [Fact]
    public void A_peer_that_recovered_is_as_good_as_one_that_never_failed()
    {
        Do("always-good", successes: 1000);
        for (var i = 0; i < 500; i++)
        {
            Fail("a-recovered", 2);
            Circuits.RecordSuccess("a-recovered");
        }
        Do("a-recovered", successes: 100);
        Assert.Equal("a-recovered", Circuits.SelectAlternatives("failed", ["always-good", "a-recovered"])[0].Value);
    }

    [Fact]
    public void Reset_forgets_the_outcome_average()
    {
        Circuits.RecordSuccess("other");
        Fail("other", 2);
        for (var i = 0; i < 100; i++)
        {
            Circuits.RecordSuccess("reset");
            Fail("reset", 2);
        }
        Assert.Equal("other", Circuits.SelectAlternatives("failed", ["reset", "other"])[0].Value);
        Circuits.Reset("reset");
        Circuits.RecordSuccess("reset");
        Assert.Equal("reset", Circuits.SelectAlternatives("failed", ["reset", "other"])[0].Value);
    }

    private void Do(PeerId peer, int successes)
    {
        for (var i = 0; i < successes; i++)
            Circuits.RecordSuccess(peer);
    }

    [Fact]
    public void Without_candidates_the_result_is_empty() =>
        Assert.Empty(Circuits.SelectAlternatives("failed", [new PeerId("failed"), "unknown"]));
}
