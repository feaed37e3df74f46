using System.Collections.Immutable;
using System.Text;
using Akka.Actor;
using CretoAkka.Payloads;
using CsCheck;

namespace CretoAkka.Tests.Payloads;

/// <summary>Hostile type names and bytes in place of a value, a list or a <c>Status.Success</c>.</summary>
[Trait("Rule", "failure-detection")]
[Trait("Category", "CpuBound")]
public sealed class HostileValueProperties() : CodecTest("""
    akka.actor.provider = remote
    akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
    """)
{
    private static readonly Type[] Elements =
        [typeof(int), typeof(double), typeof(string), typeof(Guid), typeof(Role), typeof(Command), typeof(Put)];

    private static readonly string[] Strangers =
    [
        "System.Object", "System.Uri", "System.DayOfWeek", "System.Int32*", "System.Int32&", "System.Int32[,]",
        "System.Int32[*]", "", "System.Int32, System.Private.CoreLib", "[System.Int32]", "Akka.Actor.Kill",
        "Akka.Actor.IActorRef", "System.Lazy`1[System.Int32]", "System.Nullable`1[System.String]",
        "System.Int32,System.Int32", "System.Collections.Generic.HashSet`1[System.Int32]",
        typeof(RefusedReply).ToString(),
    ];

    private static readonly string[] Lists =
    [
        "@[]", "System.Collections.Generic.List`1[@]", "System.Collections.Immutable.ImmutableList`1[@]",
        "System.Collections.Immutable.ImmutableArray`1[@]"
    ];

    private static readonly Gen<string> Json = Gen.OneOf(
        "[", "]", "{", "}", ",", "null", "1", "-0", "1e999", "\"NaN\"", "\"a\"", "\"\\ud800\"",
        "\"$type\":\"System.Uri, System\"", $"{{\"{typeof(Put)}\":{{\"Key\":\"k\"}}}}",
        $"{{\"{typeof(Role)}\":1}}").Array[0, 8].Select(string.Concat);

    private static readonly Gen<object> Values = Gen.OneOf(
        Gen.Double.Select(value => (object)value), Gen.Guid.Array[0, 3].Select(value => (object)value),
        Gen.Int.Array[0, 3].Select(value => (object)new Status.Success(value.ToImmutableList())),
        Gen.Int.Select(value =>
            (object)new Status.Success(new Status.Success(new List<Command> { new Put($"{value}") }))));

    [Fact]
    public void No_list_of_a_type_outside_the_table_is_found()
    {
        var types = new MessageTypes(MessageTable.Empty.With(Known));
        Gen.Select(Gen.OneOf(Strangers), Gen.OneOf(Lists).Array[0, 6])
            .Seeded().Sample(
                (element, lists) => types.Find(Wrap(element, lists), out _) is null, iter: RandomRuns.Of(5_000));
    }

    [Fact]
    public void Arbitrary_json_gives_the_named_type_or_a_refusal()
    {
        var codec = Codec;
        Gen.Select(Gen.OneOf(Elements), Gen.OneOf(Lists).Array[0, 2], Json).Seeded().Sample((element, lists, json) =>
        {
            var name = Wrap($"{element}", lists);
            var read = codec.Read(
                new(1, PayloadCodec.JsonMessage, name, Encoding.UTF8.GetBytes(json)), out var refusal);
            return read is null ? refusal!.Length > 0 : read.GetType().ToString() == name;
        }, iter: RandomRuns.Of(10_000));
    }

    [Fact]
    public void A_value_in_either_form_with_bytes_changed_or_cut_off_is_a_harmless_message_or_a_reason()
    {
        var (codec, trusting) =
            (Codec, new PayloadCodec(Node, 100_000, MessageTable.Empty.With(Known), trustsPeers: true));
        Gen.Select(Values, Gen.Bool, Gen.Int[0, 1000], Gen.Byte, Gen.Bool)
            .Seeded().Sample((message, isDual, at, value, cut) =>
            {
                var written = Write(isDual ? trusting : codec, message);
                Assert.IsType(message.GetType(), codec.Read(written));
                var bytes = written.Data.ToArray();
                bytes[at %= bytes.Length] = value;
                var read = codec.Read(written with { Data = cut ? bytes[..at] : bytes }, out var refusal);
                return read is null ? refusal!.Length > 0 : read.GetType() == message.GetType();
            }, iter: RandomRuns.Of(5_000));
    }

    [Fact]
    public void A_peer_can_name_only_so_many_nested_lists_and_blocks_no_other_list()
    {
        var table = MessageTable.Empty.With(typeof(long[][]));
        var types = new MessageTypes(table);
        Assert.NotNull(types.Find("System.Guid[][]", out _));
        var names =
            from a in Lists from b in Lists from c in Lists from d in Lists select Wrap("System.String", [a, b, c, d]);

        Assert.Equal(MessageTypes.MaxNestedLists - 1, names.Count(name => types.Find(name, out _) is not null));

        types = new(table, types);
        Assert.Null(types.Find("System.Int32[][]", out _));
        Assert.All(
            (string[])["System.Guid[][]", "System.Int64[][]", "System.Int32[]"],
            name => Assert.NotNull(types.Find(name, out _)));
    }

    [Theory]
    [InlineData(MessageTypes.MaxLevels, true)]
    [InlineData(MessageTypes.MaxLevels + 1, false)]
    [InlineData(50_000, false)]
    public void The_levels_of_a_list_are_bounded(int levels, bool isFound) => Assert.Equal(
        isFound,
        new MessageTypes(MessageTable.Empty)
            .Find("System.Int32" + string.Concat(Enumerable.Repeat("[]", levels)), out _) is not null);

    private static string Wrap(string element, string[] lists) =>
        lists.Aggregate(element, (inner, list) => list.Replace("@", inner, StringComparison.Ordinal));

    private enum Role
    {
        Follower,
    }

    private abstract record Command;

    private sealed record Put(string Key) : Command;
}
