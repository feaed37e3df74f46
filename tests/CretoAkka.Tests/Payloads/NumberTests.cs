using System.Globalization;
using System.Numerics;
using System.Runtime.CompilerServices;
using Akka.Actor;
using CretoAkka.Payloads;
using CsCheck;

namespace CretoAkka.Tests.Payloads;

/// <summary>The floating-point types of System.Numerics.</summary>
public sealed class NumberTests : CodecTest
{
    [Fact]
    public void Any_number_arrives_with_its_value_and_its_digits() =>
        Gen.Select(Gen.UShort, Gen.UInt, Gen.ULong, Gen.ULong).Seeded().Sample((small, bits, high, low) =>
        {
            var sent = new Numbers(
                Unsafe.BitCast<ushort, BFloat16>(small), Unsafe.BitCast<uint, Decimal32>(bits),
                Unsafe.BitCast<ulong, Decimal64>(high), Unsafe.BitCast<UInt128, Decimal128>(new(high, low)));

            Assert.Equal(sent, Pass(sent));
            Assert.Equal($"{sent}", $"{Pass(sent)}");
        });

    [Fact]
    public void Equal_numbers_are_one_key_and_close_numbers_do_not_collide()
    {
        AssertHashesByValue<BFloat16>();
        AssertHashesByValue<Decimal32>();
        AssertHashesByValue<Decimal64>();
        AssertHashesByValue<Decimal128>();

        var close = Enumerable.Range(1000, 100).Select(i => Parse<Decimal128>($"1.{new string('0', 29)}{i}"));
        Assert.InRange(close.Select(KeyedComparer<Decimal128>.Instance.GetHashCode).Distinct().Count(), 95, 100);
    }

    [Fact]
    public void A_trusting_node_refuses_a_number_that_akkas_serializer_would_lose()
    {
        var trusting = new PayloadCodec(Node, 1000, Table, trustsPeers: true);

        Assert.All((object[])[BFloat16.One, Decimal32.One, Decimal64.One, Decimal128.One], number =>
        {
            var sent = Activator.CreateInstance(
                typeof(Order<>).MakeGenericType(number.GetType()), number, Node.DeadLetters)!;
            Assert.False(trusting.TryWrite(sent, isPlain: false, out _, out var refusal));
            Assert.Contains($"would lose its {number.GetType()}.", refusal, StringComparison.Ordinal);
        });
    }

    private static void AssertHashesByValue<T>()
        where T : IFloatingPointIeee754<T>
    {
        (T, T)[] equal = [(Parse<T>("1.5"), Parse<T>("1.500")), (Parse<T>("0E5"), T.NegativeZero), (T.NaN, -T.NaN)];
        var comparer = KeyedComparer<T>.Instance;

        Assert.All(equal, pair => Assert.Equal(comparer.GetHashCode(pair.Item1), comparer.GetHashCode(pair.Item2)));
    }

    private static T Parse<T>(string text)
        where T : INumberBase<T> => T.Parse(text, NumberStyles.Float, CultureInfo.InvariantCulture);

    private sealed record Numbers(BFloat16 Weight, Decimal32 Small, Decimal64 Medium, Decimal128 Large);

    private sealed record Order<T>(T Price, IActorRef ReplyTo);
}
