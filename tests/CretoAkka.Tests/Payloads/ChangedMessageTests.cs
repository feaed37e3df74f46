using System.Text;
using System.Text.Json.Serialization;

namespace CretoAkka.Tests.Payloads;

/// <summary>The table of changes in messages.md. Each type here stands for a version of one message.</summary>
public sealed class ChangedMessageTests : CodecTest
{
    private static readonly Vote Old = new(7, "x");

    protected override IEnumerable<Type> Known =>
    [
        .. base.Known, typeof(Holder<byte[]>), typeof(Holder<long>), typeof(Holder<double>), typeof(Holder<DayOfWeek>),
    ];

    [Fact]
    public void A_nullable_parameter_can_be_added_or_removed()
    {
        Assert.Equal(new WithNullable(7, "x", null, null), ReadAs<WithNullable>(Old));
        Assert.Equal(new StructWithNullable(7, "x", null, null), ReadAs<StructWithNullable>(Old));
        Assert.Equal(Old, ReadAs<Vote>(new WithNullable(7, "x", "note", 1)));
    }

    [Fact]
    public void A_parameter_with_a_default_or_a_property_can_be_added_or_removed()
    {
        Assert.Equal(new WithDefaults(7, "x"), ReadAs<WithDefaults>(Old));
        Assert.Equal(Old, ReadAs<Vote>(new WithDefaults(7, "x", 5) { Round = 6 }));
    }

    [Fact]
    public void Parameters_can_change_their_order() => Assert.Equal(new Reordered("x", 7), ReadAs<Reordered>(Old));

    [Fact]
    public void A_message_that_lacks_any_other_parameter_or_a_required_member_is_refused()
    {
        Assert.Null(ReadAs<WithNumber>(Old));
        Assert.Null(ReadAs<WithText>(Old));
        Assert.Null(ReadAs<StructWithText>(Old));
        Assert.Null(ReadAs<WithRequired>(Old));
        Assert.Null(ReadAs<WithJsonRequired>(Old));
    }

    [Fact]
    public void A_renamed_field_that_may_be_missing_arrives_as_its_default() =>
        Assert.Equal(new Renamed(null), ReadAs<Renamed>(Old));

    [Fact]
    public void A_renamed_field_arrives_if_it_keeps_its_name_on_the_wire()
    {
        var old = new Holder<long>(7);

        Assert.Equal(new Aliased(7), ReadAs<Aliased>(old));
        Assert.Equal(old, ReadAs<Holder<long>>(new Aliased(7)));
    }

    [Theory]
    [InlineData(16)]
    [InlineData(32)]
    [InlineData(4096)]
    public void Bytes_never_arrive_as_a_number(int length)
    {
        var old = new Holder<byte[]>(new byte[length]);

        Assert.Null(ReadAs<Holder<long>>(old));
        Assert.Null(ReadAs<Holder<double>>(old));
        Assert.Null(ReadAs<Holder<DayOfWeek>>(old));
        Assert.Null(ReadAs<Holder<byte[]>>(new Holder<long>(6)));
    }

    [Fact]
    public void A_renamed_type_is_refused() =>
        Assert.Null(Codec.Read(Write(Codec, Old) with { Manifest = $"{typeof(Vote)}V2" }));

    private object? ReadAs<T>(object sent) => Read<T>(Encoding.UTF8.GetString(Write(Codec, sent).Data.Span), out _);

    private sealed record Vote(int View, string Digest);

    private sealed record WithNullable(int View, string Digest, string? Note, int? Weight);

    private readonly record struct StructWithNullable(int View, string Digest, string? Note, int? Weight);

    private sealed record WithDefaults(int View, string Digest, int Weight = 1)
    {
        public int Round { get; init; } = 2;
    }

    private sealed record Reordered(string Digest, int View);

    private sealed record WithNumber(int View, int Weight);

    private sealed record WithText(int View, string Note);

    private readonly record struct StructWithText(int View, string Note);

    private sealed record WithRequired(int View)
    {
        public required string? Note { get; init; }
    }

    private sealed record WithJsonRequired(int View, [property: JsonRequired] string? Note);

    private sealed record Renamed(string? Hash)
    {
        public int Term { get; init; }
    }

    private sealed record Holder<T>(T Id);

    private sealed record Aliased([property: JsonPropertyName("Id")] long Index = 0);
}
