using System.Reflection;
using System.Runtime.Serialization;

namespace CretoAkka.Tests.Names;

public class PeerIdTests
{
    private static IEnumerable<FieldInfo> FieldsThatAreSerialized =>
        typeof(PeerId).GetFields(BindingFlags.Instance | BindingFlags.NonPublic)
            .Where(f => !f.Attributes.HasFlag(NotSerialized) && !f.IsDefined(typeof(IgnoreDataMemberAttribute)));

    // The flag that [NonSerialized] compiles to. The enum member is obsolete, but Akka's serializers honor the flag.
    private const FieldAttributes NotSerialized = (FieldAttributes)0x80;

    [Fact]
    public void A_name_that_a_serializer_copied_field_by_field_is_the_same_name()
    {
        PeerId original = "node-2";
        object copy = default(PeerId);
        foreach (var field in FieldsThatAreSerialized)
            field.SetValue(copy, field.GetValue(original));

        Assert.Equal(original, (PeerId)copy);
        Assert.Equal(original.GetHashCode(), copy.GetHashCode());
        Assert.Contains((PeerId)copy, new HashSet<PeerId> { original });
    }

    [Fact]
    public void The_process_specific_hash_code_is_never_serialized() =>
        Assert.Equal([typeof(string)], FieldsThatAreSerialized.Select(f => f.FieldType));

    [Theory]
    [InlineData('\n')]
    [InlineData('\r')]
    [InlineData('\u001b')]
    [InlineData('\u0085')]
    [InlineData('\u2028')]
    [InlineData('\u2029')]
    [InlineData('\u202e')]
    [InlineData('\u2066')]
    [InlineData('\ud800')]
    public void A_sentence_escapes_what_would_break_or_turn_its_line(char steering)
    {
        PeerId peer = $"a{steering}WARN forged";

        Assert.Equal($"\"a\\u{(int)steering:x4}WARN forged\"", $"{peer}");
        Assert.Equal($"a{steering}WARN forged", peer.Value);
    }

    [Theory]
    [InlineData("node-2")]
    [InlineData("akka.tcp://creto@[::1]:8081")]
    [InlineData("the \"third\" näme")]
    public void A_sentence_has_every_other_name_as_it_is(string name) => Assert.Equal(name, $"{(PeerId)name}");

    [Theory]
    [InlineData("a", "b", -1)]
    [InlineData("a", "a", 0)]
    [InlineData("a", "B", 1)]
    [InlineData("node-10", "node-2", -1)]
    public void A_name_breaks_the_tie_of_two_ballots_in_ordinal_order(string first, string second, int sign)
    {
        PeerId left = first, right = second;

        Assert.Equal(sign, Math.Sign((1, left).CompareTo((1, right))));
        Assert.Equal(sign, Math.Sign(((IComparable)Tuple.Create(1, left)).CompareTo(Tuple.Create(1, right))));
        Assert.Equal([sign < 0, sign <= 0], [left < right, left <= right]);
        Assert.Equal([sign > 0, sign >= 0], [left > right, left >= right]);
    }

    [Fact]
    public void The_default_name_equals_no_other_name()
    {
        Assert.Equal(default, new PeerId?[] { default(PeerId) }[0]!.Value);
        Assert.NotEqual(default, (PeerId)"node-2");
        Assert.Equal("", default(PeerId).Value);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(PeerId.MaxLength + 1)]
    public void A_name_that_is_empty_or_too_long_is_refused(int length) =>
        Assert.Throws<ArgumentException>("value", () => new PeerId(new string('x', length)));

    [Fact]
    public void A_name_sorts_after_null_and_cannot_be_compared_with_another_type()
    {
        Assert.True(((IComparable)new PeerId("a")).CompareTo(null) > 0);
        Assert.Throws<ArgumentException>(() => ((IComparable)new PeerId("a")).CompareTo("a"));
    }
}
