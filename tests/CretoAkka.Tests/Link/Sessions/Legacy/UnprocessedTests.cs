using CretoAkka.Sessions.Legacy;

namespace CretoAkka.Tests.Sessions.Legacy;

[Trait("Decision", "D30")]
public class UnprocessedTests
{
    [Fact]
    public void No_more_messages_are_open_than_the_bound_whatever_numbers_a_sender_gives_them()
    {
        var unprocessed = new Unprocessed(new(), first: 1, maxOpen: 3);
        long?[] deliveries = [.. Enumerable.Range(1, 5).Select(number => unprocessed.Add(number * 1000, bytes: 7))];
        Assert.Equal([1, 2, 3, null, null], deliveries);

        Assert.Equal((2000, 7), unprocessed.Remove(2));
        Assert.Equal(4, unprocessed.Add(9000, bytes: 7));
    }

    [Fact]
    public void Deliveries_are_numbered_in_one_order_with_those_of_all_other_sessions()
    {
        var numbers = new Core.Streams.DeliveryProgress();
        var unprocessed = new Unprocessed(numbers, first: 1, maxOpen: 3);

        long?[] given =
            [numbers.NextNumber(1), unprocessed.Add(1, 10), unprocessed.NextNumber(), numbers.NextNumber(1)];

        Assert.Equal([1, 2, 3, 4], given);
    }

    [Theory]
    [InlineData(64, 1)]
    [InlineData(65, 0)]
    public void Only_the_latest_64_markers_wait_for_their_messages(int markers, long firstAnswer)
    {
        var unprocessed = new Unprocessed(new(), first: 1, maxOpen: 3);
        unprocessed.Add(1, bytes: 7);
        unprocessed.Mark(1);
        unprocessed.Add(2, bytes: 7);
        for (var marker = 2; marker <= markers; marker++)
            unprocessed.Mark(marker);

        unprocessed.Remove(1);
        Assert.Equal(firstAnswer, unprocessed.RemoveAnswerableMarker());
        unprocessed.Remove(2);
        Assert.Equal(markers, unprocessed.RemoveAnswerableMarker());
    }
}
