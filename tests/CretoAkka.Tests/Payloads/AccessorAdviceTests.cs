namespace CretoAkka.Tests.Payloads;

/// <summary>If an accessor changes a message, the refusal says which field would differ.</summary>
public sealed class AccessorAdviceTests : CodecTest
{
    public static TheoryData<object> Computing => [new InGetter { Value = 2 }, new InSetter { Value = 2 }];

    [Fact]
    public void An_accessor_over_other_fields_is_refused_with_the_field_that_it_changes()
    {
        Assert.Contains("the field 'value' of", Refusal(new OfParameter(2)), StringComparison.Ordinal);
        Assert.Contains("the field 'Low' of", Refusal(new OverOthers { Low = 1, High = 2 }), StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Computing))]
    public void The_advice_is_to_compute_in_a_method(object message) => Assert.Contains(
        $"the field 'Value' of {GetType()}.{message.GetType().Name} would arrive changed. To send it, let it only "
        + "store and return its value, as { get; set; } does, and do the computing in a method.",
        Refusal(message),
        StringComparison.Ordinal);

    private sealed class InGetter
    {
        public int Value { get => field * 2; set; }
    }

    private sealed class InSetter
    {
        public int Value { get; set => field = value * 2; }
    }

    private sealed class OfParameter(int value)
    {
        public int Value => value * 2;
    }

    private sealed class OverOthers
    {
        public int Low { get; set; }

        public int High { get; set; }

        public int Value { get => Low + High; set => Low = value; }
    }
}
