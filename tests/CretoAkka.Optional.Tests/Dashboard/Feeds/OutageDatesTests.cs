using CretoAkka.Core.Circuits;
using CretoAkka.Dashboard.Feeds;

namespace CretoAkka.Dashboard.Tests.Feeds;

/// <summary>The outage that the timeline will call over.</summary>
public sealed class OutageDatesTests
{
    private readonly OutageDates _dates = new(new ManualTime());

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_later_of_two_outages_is_kept_in_whichever_order_they_are_reported(bool isInOrder)
    {
        CircuitStats[] outages = [Outage(number: 1, Seconds(60)), Outage(number: 2, Seconds(1))];

        foreach (var stats in isInOrder ? outages : outages.Reverse())
            _dates.Date("node-2", stats);

        Assert.Equal(2, _dates.End("node-2")?.Number);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Only_a_suspicion_ends_without_an_event(bool isSuspected)
    {
        _dates.Date("node-2", Outage(number: 1, Seconds(1)) with { IsSuspected = isSuspected });

        Assert.Equal(isSuspected, _dates.EndSuspicion("node-2") is not null);
    }

    private static CircuitStats Outage(long number, TimeSpan length) =>
        new() { Outage = new() { Number = number, Length = length } };
}
