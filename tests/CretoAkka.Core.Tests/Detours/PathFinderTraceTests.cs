using static CretoAkka.Core.Tests.Detours.PathWorld;

namespace CretoAkka.Core.Tests.Detours;

/// <summary>
/// Golden traces of the choice of a path, with times in seconds. They also show details that the manual omits: the
/// first carrier to answer wins, the switch follows 0.1 s later, and the intervals of unanswered pings double.
/// </summary>
[Trait("Rule", "detours")]
public sealed class PathFinderTraceTests
{
    private readonly PathWorld _world = new();

    [Fact]
    public void A_healthy_link_causes_no_search()
    {
        _world.Pass(60);
        _world.AssertTrace("");
    }

    [Fact]
    public void A_pause_shorter_than_the_timeout_causes_no_search()
    {
        _world.PauseMember(0.98);
        _world.Pass(10);
        _world.AssertTrace("");
    }

    [Fact]
    public void A_paused_member_keeps_its_direct_link_even_if_a_carrier_answers_first()
    {
        _world.SetRoundTrip(Direct, TimeSpan.FromMilliseconds(80));
        _world.PauseMember(1.5);
        _world.Pass(10);
        _world.AssertTrace(
            """
            1 ping direct
            1 ping via b
            1 ping via c
            1.54 answer via b
            1.56 answer via c
            1.58 answer direct
            """);
    }

    [Fact]
    public void A_link_that_is_silent_for_the_timeout_is_replaced_by_a_carrier_that_reaches_the_member()
    {
        _world.Cut(Direct, "b");
        _world.Pass(2);
        _world.AssertTrace(
            """
            1 ping direct
            1 ping via b
            1 ping via c
            1.06 answer via c
            1.16 frames go via c
            """);
    }

    [Fact]
    public void The_end_of_the_connection_begins_a_search_at_once()
    {
        _world.Cut(Direct);
        _world.EndConnection();
        _world.Pass(1);
        _world.AssertTrace(
            """
            0 ping direct
            0 ping via b
            0 ping via c
            0.04 answer via b
            0.06 answer via c
            0.14 frames go via b
            """);
    }

    [Fact]
    public void The_fastest_carrier_is_chosen()
    {
        _world.SetRoundTrip("c", TimeSpan.FromMilliseconds(20));
        _world.Cut(Direct);
        _world.Pass(2);
        _world.AssertTrace(
            """
            1 ping direct
            1 ping via b
            1 ping via c
            1.02 answer via c
            1.04 answer via b
            1.12 frames go via c
            """);
    }

    [Fact]
    public void A_member_that_answers_on_no_path_gets_no_detour()
    {
        _world.Cut(Direct, "b", "c");
        _world.Pass(10);
        _world.AssertTrace(
            """
            1 ping direct
            1 ping via b
            1 ping via c
            2 ping direct
            2 ping via b
            2 ping via c
            4 ping direct
            4 ping via b
            4 ping via c
            8 ping direct
            8 ping via b
            8 ping via c
            """);
    }

    [Fact]
    public void A_silent_carrier_is_tried_last_and_replaced()
    {
        BeginDetourThroughB();
        _world.Cut("b");
        _world.Pass(2);
        _world.AssertTrace(
            """
            2.14 ping direct
            3 ping direct
            3 ping via c
            3 ping via b
            3.06 answer via c
            3.14 ping direct
            3.16 frames go via c
            """);
    }

    [Fact]
    public void A_carrier_that_loses_frames_is_replaced_although_it_answers_first()
    {
        BeginDetourThroughB();
        _world.ReportLoss();
        _world.Pass(1);
        _world.AssertTrace(
            """
            2 ping direct
            2 ping via c
            2 ping via b
            2.04 answer via b
            2.06 answer via c
            2.14 frames go via c
            2.14 ping direct
            """);
    }

    [Fact]
    public void The_frames_return_after_five_seconds_of_timely_answers_on_the_direct_link()
    {
        BeginDetourThroughB();
        _world.Heal(Direct);
        _world.Pass(60);
        _world.AssertTrace(
            """
            2.14 ping direct
            2.15 answer direct
            3.14 ping direct
            3.15 answer direct
            4.14 ping direct
            4.15 answer direct
            5.14 ping direct
            5.15 answer direct
            6.14 ping direct
            6.15 answer direct
            7.14 ping direct
            7.15 answer direct
            7.15 frames go direct
            """);
    }

    [Fact]
    public void A_flapping_link_doubles_the_wait_for_the_return_up_to_a_minute()
    {
        _world.TracesPings = false;
        int[] waits = [5, 10, 20, 40, 60, 60];
        foreach (var wait in waits)
        {
            _world.Cut(Direct);
            _world.Pass(2);
            _world.Heal(Direct);
            _world.Pass(wait + 1);
        }

        // Each wait begins with the first direct answer, 1.01 s after the switch.
        _world.AssertTrace(
            """
            1.14 frames go via b
            7.15 frames go direct
            9.14 frames go via b
            20.15 frames go direct
            22.14 frames go via b
            43.15 frames go direct
            45.14 frames go via b
            86.15 frames go direct
            88.14 frames go via b
            149.15 frames go direct
            151.14 frames go via b
            212.15 frames go direct
            """);
    }

    private void BeginDetourThroughB()
    {
        _world.Cut(Direct);
        _world.Pass(2);
        _world.ClearTrace();
    }
}
