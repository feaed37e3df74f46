using CretoAkka.Core.Detours;

namespace CretoAkka.Core.Tests.Detours;

public sealed class CarriedBytesTests
{
    [Theory]
    [InlineData(23, false)]
    [InlineData(25, true)]
    public void A_new_source_replaces_those_that_have_sent_nothing_for_a_day(int hours, bool isForgotten)
    {
        var carried = new CarriedBytes(TimeSpan.FromSeconds(1));
        carried.Add("old", CarriedBytes.Max, TimeSpan.Zero);

        carried.Add("new", 1, TimeSpan.FromHours(hours));

        Assert.Equal(isForgotten, carried.Add("old", 1, TimeSpan.FromHours(hours)).MayPass);
    }
}
