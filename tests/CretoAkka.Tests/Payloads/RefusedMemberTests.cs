using System.Text.Json.Serialization;
using Akka.Actor;

namespace CretoAkka.Tests.Payloads;

/// <summary>Members that keep a registered record from being sent.</summary>
[Trait("Rule", "failure-detection")]
public sealed class RefusedMemberTests : CodecTest
{
    protected override IEnumerable<Type> Known => [typeof(Converted), typeof(Colliding), typeof(Envelope)];

    [Fact]
    public void A_member_with_its_own_converter_is_refused() =>
        Assert.Matches("'Day'.* converter", Refusal(new Converted(DayOfWeek.Monday)));

    [Fact]
    public void Two_members_with_the_same_JSON_name_are_refused() =>
        Assert.Contains("System.Text.Json refuses", Refusal(new Colliding(1, 2)), StringComparison.Ordinal);

    [Fact]
    public void A_member_whose_type_is_marked_as_local_is_refused() =>
        Assert.Matches("'Content'.* stays on its node", Refusal(new Envelope(new Local())));

    private sealed record Converted([property: JsonConverter(typeof(JsonStringEnumConverter))] DayOfWeek Day);

    private sealed record Colliding(int Term, [property: JsonPropertyName("Term")] int View);

    private sealed record Envelope(Local Content);

    private sealed record Local : INoSerializationVerificationNeeded;
}
