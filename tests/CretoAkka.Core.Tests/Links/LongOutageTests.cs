using CretoAkka.Core.Circuits;

namespace CretoAkka.Core.Tests.Links;

/// <summary>A peer whose circuit has opened so often that its pings are as rare as they get.</summary>
[Trait("Decision", "D4")]
public sealed class LongOutageTests : LinkWorld
{
    // Six trips count: their intervals are 1, 2, 4, 8, 16 and 30 s.
    [Theory]
    [InlineData(0, 30)]
    [InlineData(3, 8)]
    [InlineData(6, 1)]
    public void Each_open_timeout_spent_closed_halves_the_interval_however_long_the_outage_was(int closed, int interval)
    {
        for (var trip = 0; trip < 20; trip++)
        {
            Command(CircuitInput.ForceOpen());
            Command(CircuitInput.ForceClose());
        }
        StandStill(CircuitPolicy.Default.OpenTimeout * closed);

        Command(CircuitInput.ForceOpen());

        Assert.Equal(Now + (T * interval), Link.NextDue(Now));
    }
}
