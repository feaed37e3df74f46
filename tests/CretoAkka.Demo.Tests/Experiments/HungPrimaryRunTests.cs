using CretoAkka.Experiments.Agreement;
using CretoAkka.Experiments.Measures;

namespace CretoAkka.Experiments.Tests;

/// <summary>
/// The primary hangs from 10 s to 20 s, and the next primary is slow from 30 s to 40 s. Sixty writes are sent each
/// second.
/// </summary>
[Trait("Rule", "advice")]
public class HungPrimaryRunTests
{
    private static readonly HungPrimaryRun Run = new()
    {
        Healthy = new(Seconds(5), Seconds(10)),
        Hung = new(Seconds(10), Seconds(20)),
        Slow = new(Seconds(30), Seconds(40)),
        Noticed = [Seconds(10.5), Seconds(11.5), Seconds(11)],
        Advised = Seconds(1.6),
        Views =
        [
            new(Seconds(1), 0, HasBegun: false),
            new(Seconds(11.6), 1, HasBegun: false), new(Seconds(11.7), 1, HasBegun: true),
            new(Seconds(11.5), 1, HasBegun: false), new(Seconds(11.8), 1, HasBegun: true),
            new(Seconds(31), 2, HasBegun: false), new(Seconds(33), 3, HasBegun: false),
            new(Seconds(41), 2, HasBegun: false),
        ],
        Executed = [Executed(9.1), Executed(10.1), Executed(12.1), Executed(17.1), Executed(20.5), Executed(30)],
    };

    [Fact]
    public void The_pause_is_the_longest_time_without_a_commit_while_it_hangs() => Assert.Equal(Seconds(5), Run.Pause);

    [Fact]
    public void Commits_are_lost_compared_with_sixty_a_second()
    {
        Assert.Equal(600 - 3, Run.Lost(Run.Hung));
        Assert.Equal(600 - 1, Run.Lost(Run.Slow));
        Assert.Equal(0, Run.Lost(new(Seconds(10.1), Seconds(10.11))));
    }

    [Fact]
    public void The_detection_time_of_the_group_is_that_of_its_last_replica()
    {
        Assert.Equal(Seconds(1.5), Run.NoticedByAll);
        Assert.Null((Run with { Noticed = [Seconds(11), null] }).NoticedByAll);
    }

    [Fact]
    public void The_next_view_has_begun_once_one_replica_is_in_it() => Assert.Equal(Seconds(1.7), Run.NextView);

    [Fact]
    public void A_view_counts_once_when_the_first_replica_votes_for_it()
    {
        Assert.Equal(0, Run.ViewChanges(Run.Healthy));
        Assert.Equal(1, Run.ViewChanges(Run.Hung));
        Assert.Equal(2, Run.ViewChanges(Run.Slow));
    }

    private static Arrival Executed(double at) => new(0, 0, Seconds(at - 0.01), Seconds(at));
}
