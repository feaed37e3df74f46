using CretoAkka.Core.Circuits;

namespace CretoAkka.Core.Tests.Links;

/// <summary>The circuit is half-open, and three lost probes hold its permits for ten seconds.</summary>
[Trait("Rule", "probes")]
public sealed class LostProbeTests : LinkWorld
{
    public LostProbeTests()
    {
        ApplySettings(Policy with { MinTimeout = 10 * T, MaxTimeout = 10 * T, KeepAlive = T / 4 });
        Advance();
        Trip();
        while (Circuit.ProbesInFlight < 3)
            Pass(T / 25);
        Hellos.Clear();
    }

    [Fact]
    public void Pings_go_on_and_an_answer_frees_the_permits()
    {
        Pass(2 * T);
        Assert.Equal(2, Hellos.Count);

        Answer();
        Assert.Equal((3, 1), (Ignored, Circuit.ProbesInFlight));
        Answer();
        Pass(T / 4);
        Acknowledge();

        Assert.Equal(CircuitState.Closed, Circuit.State);
    }

    [Fact]
    public void Talk_brings_one_ping_forward_to_the_turn_of_this_member_and_frees_no_permit()
    {
        ProbeDelay = T / 10;
        Link.OnPeerActivity(Now);
        Pass(T / 20);
        Assert.Empty(Hellos);
        Pass(T / 20);
        Assert.Single(Hellos);

        Link.OnPeerActivity(Now);
        Pass(T / 2);

        Assert.Equal((1, 3), (Hellos.Count, Circuit.ProbesInFlight));
    }

    [Fact]
    public void A_peer_that_answers_no_probe_frees_the_permits_only_once()
    {
        Pass(2 * T);
        Answer();
        Pass(9 * T);

        Assert.True(Link.OnWelcome(Hellos[0].Ping, Process, fits: true, Now));
        Pass(T);

        Assert.Equal((3, TransitionCause.ProbeFailed), (Ignored, Circuit.Cause));
    }
}
