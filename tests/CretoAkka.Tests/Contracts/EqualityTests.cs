using CretoAkka.Core.Queues;
using CretoAkka.Metrics;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Tests.Contracts;

/// <summary>Public values whose equality is written by hand.</summary>
public sealed class EqualityTests
{
    private static Counts<PendingOutcome> None => default;

    [Fact]
    public void Counts_are_equal_however_they_were_added_up()
    {
        var atOnce = None.Plus(PendingOutcome.Expired, 2);
        var inSteps = None.Plus(PendingOutcome.Expired).Plus(PendingOutcome.Expired);

        Assert.Equal((true, false), (atOnce == inSteps, atOnce != inSteps));
        Assert.Equal(atOnce.GetHashCode(), inSteps.GetHashCode());
    }

    [Fact]
    public void Counts_of_different_kinds_differ_although_their_sums_are_equal()
    {
        var (expired, delivered) = (None.Plus(PendingOutcome.Expired), None.Plus(PendingOutcome.Delivered));

        Assert.Equal((false, true), (expired == delivered, expired != delivered));
    }

    [Fact]
    public void A_report_that_is_copied_with_another_message_equals_a_report_of_that_message()
    {
        var first = new MessageEnded("b", 1, PendingOutcome.Expired);
        var second = new MessageEnded("b", 2, PendingOutcome.Expired);

        var copy = first with { Payload = 2 };

        Assert.NotEqual(first, copy);
        Assert.Equal(second, copy);
        Assert.Equal(second.GetHashCode(), copy.GetHashCode());
    }
}
