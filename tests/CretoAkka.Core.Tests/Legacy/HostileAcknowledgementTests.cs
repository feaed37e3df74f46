using System.Collections.Immutable;
using CretoAkka.Core.Sessions;
using CsCheck;

namespace CretoAkka.Core.Tests.Legacy;

[Trait("Decision", "D18")]
public class HostileAcknowledgementTests
{
    private const ulong Nonce = 7;
    private static readonly TimeSpan Now = TimeSpan.FromMilliseconds(5);
    private static readonly Acknowledgement Honest = new(Nonce, 1, 1, 5, [], []);

    private static readonly Gen<long> Wild =
        Gen.OneOf(Gen.Long[-3, 15], Gen.Long, Gen.Const(long.MinValue), Gen.Const(long.MaxValue));

    private static readonly Gen<NumberRange[]> WildRanges =
        Gen.Select(Wild, Wild).Select((a, b) => new NumberRange(a, b)).Array[0, 20];

    [Fact]
    public void A_wrong_nonce_is_ignored() => AssertRefused(AckVerdict.WrongNonce, Honest with { Nonce = 8 });

    [Fact]
    public void Acknowledging_a_number_that_was_never_sent_is_BeyondSent() =>
        AssertRefused(AckVerdict.BeyondSent, Honest with { Highest = 11 });

    [Fact]
    public void Acknowledging_a_marker_that_was_never_sent_is_BeyondSent() =>
        AssertRefused(AckVerdict.BeyondSent, Honest with { Marker = 2 });

    [Fact]
    public void A_new_incarnation_is_detected_against_the_first_known_one()
    {
        var sender = Sender();
        Assert.Null(sender.Incarnation);
        Assert.Equal(AckVerdict.Accepted, sender.Take(Honest, Now).Verdict);
        Assert.Equal(1, sender.Incarnation);
        Assert.Equal(AckVerdict.OtherIncarnation, sender.Take(Honest with { Incarnation = 2 }, Now).Verdict);
        Assert.Equal(AckVerdict.Accepted, sender.Take(Honest, Now).Verdict);
    }

    [Fact]
    public void An_incarnation_that_differs_from_the_handshake_is_rejected() =>
        Assert.Equal(
            AckVerdict.OtherIncarnation,
            new SessionSender<int>(SessionPolicy.Default, Nonce, incarnation: 4).Take(Honest, Now).Verdict);

    public static TheoryData<string, Acknowledgement> Contradictions() => new()
    {
        { "a negative highest", Honest with { Highest = -1 } },
        { "a negative marker", Honest with { Marker = -1 } },
        { "a negative number", Honest with { Missing = [new(-1, 2)] } },
        { "number zero", Honest with { Missing = [new(0, 2)] } },
        { "a range backwards", Honest with { Missing = [new(3, 2)] } },
        { "ranges that overlap", Honest with { Missing = [new(1, 3), new(3, 4)] } },
        { "ranges out of order", Honest with { Missing = [new(3, 3), new(1, 1)] } },
        { "a range above the highest", Honest with { Missing = [new(4, 6)] } },
        { "a huge range", Honest with { Missing = [new(1, long.MaxValue)] } },
        { "no target above the highest", Honest with { Undeliverable = [new(6, 6)] } },
        { "too many ranges", Honest with { Missing = Ranges(17) } },
        { "too many without a target", Honest with { Undeliverable = Ranges(17) } },
        { "too many that could not be read", Honest with { Unreadable = Ranges(17) } },
        { "one that could not be read above the highest", Honest with { Unreadable = [new(6, 6)] } },
        { "a million ranges", Honest with { Missing = Ranges(1_000_000) } },
    };

    [Theory]
    [MemberData(nameof(Contradictions))]
    public void An_acknowledgement_that_contradicts_itself_is_malformed(string what, Acknowledgement acknowledgement)
    {
        Assert.NotEmpty(what);
        AssertRefused(AckVerdict.Malformed, acknowledgement);
    }

    [Fact]
    public void The_maximum_number_of_ranges_is_accepted()
    {
        var sender = new SessionSender<int>(SessionPolicy.Default, Nonce);
        for (var i = 0; i < 40; i++)
            sender.Add(i, 1);
        var ranges = Enumerable.Range(1, 16).Select(i => new NumberRange(2 * i, 2 * i)).ToImmutableArray();

        Assert.Equal(
            AckVerdict.Accepted,
            sender.Take(new(Nonce, 1, 0, 40, [], ranges) { Unreadable = ranges }, Now).Verdict);
    }

    [Theory]
    [InlineData(160, MarkerOutcome.Success)]
    [InlineData(159, MarkerOutcome.Loss)]
    public void A_truncated_list_is_judged_by_the_part_that_it_covers(long highest, MarkerOutcome expected)
    {
        var sender = Sender(400);
        var missing = Enumerable.Range(0, 16).Select(i => new NumberRange(1 + (10 * i), 1 + (10 * i)));
        var result = sender.Take(new(Nonce, 1, 1, highest, [.. missing], []), Now);

        Assert.Equal(expected, result.Settled.Single().Outcome);
    }

    [Fact]
    public void Undeliverable_messages_do_not_count_as_loss_even_if_their_list_is_truncated()
    {
        var ranges = Enumerable.Range(1, 16).Select(i => new NumberRange(2 * i, 2 * i));
        var result = Sender(400).Take(new(Nonce, 1, 1, 33, [], [.. ranges]), Now);

        Assert.Equal(MarkerOutcome.Success, result.Settled.Single().Outcome);
    }

    [Fact]
    public void Lists_that_were_never_set_are_empty() =>
        Assert.Equal(5, Sender().Take(new Acknowledgement { Nonce = Nonce, Highest = 5 }, Now).Delivered.Count);

    [Fact]
    public void No_acknowledgement_causes_an_exception_or_settles_a_message_twice() =>
        Gen.Select(Wild, Wild, WildRanges, WildRanges, Gen.Bool).Array[1, 8].Seeded().Sample(acknowledgements =>
        {
            var sender = Sender();
            var settled = new List<int>();
            foreach (var (marker, highest, missing, undeliverable, orderly) in acknowledgements)
            {
                var result = sender.Take(
                    new Acknowledgement(
                        Nonce, 1, marker, highest, Tidy(missing, orderly), Tidy(undeliverable, orderly)),
                    Now);
                settled.AddRange(result.Delivered);
                settled.AddRange(result.Undeliverable);
            }
            Assert.Equal(settled.Distinct(), settled);
            Assert.Equal(10, settled.Count + sender.OutstandingMessages);
            Assert.Equal(10 - settled.Count, sender.OutstandingBytes);
        });

    // Makes half of the range lists well-formed, so that the code after the first check is tested too.
    private static ImmutableArray<NumberRange> Tidy(NumberRange[] ranges, bool orderly) => orderly
        ? [.. ranges.Where(r => r.First is > 0 and < 5 && r.Last >= r.First).Take(1)]
        : [.. ranges];

    private static ImmutableArray<NumberRange> Ranges(int count) =>
        [.. Enumerable.Range(1, count).Select(i => new NumberRange(i, i))];

    private static SessionSender<int> Sender(int messages = 10)
    {
        var sender = new SessionSender<int>(SessionPolicy.Default, Nonce);
        for (var i = 0; i < messages; i++)
            sender.Add(i, 1);
        sender.Mark(TimeSpan.Zero, TimeSpan.FromSeconds(1));
        return sender;
    }

    private static void AssertRefused(AckVerdict verdict, Acknowledgement acknowledgement)
    {
        var sender = Sender();
        var result = sender.Take(acknowledgement, Now);
        Assert.Equal(verdict, result.Verdict);
        Assert.Equal((0, 0, 0), (result.Delivered.Count, result.Lost.Count, result.Settled.Count));
        Assert.Equal((10, 1), (sender.OutstandingMessages, sender.Markers));
    }
}
