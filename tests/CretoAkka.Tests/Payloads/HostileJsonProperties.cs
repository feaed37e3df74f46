using System.Collections.Immutable;
using System.Text;
using Akka.Actor;
using Akka.Configuration;
using CretoAkka.Payloads;
using CsCheck;

namespace CretoAkka.Tests.Payloads;

/// <summary>Hostile bytes in place of a JSON message.</summary>
[Trait("Rule", "failure-detection")]
public sealed class HostileJsonProperties : IDisposable
{
    private const int FrameLimit = 128_000;

    private static readonly Type[] Known = [typeof(Vote), typeof(Proposal), typeof(Header)];

    // JSON tokens, tokens that System.Text.Json and other libraries treat specially, and garbage.
    private static readonly Gen<string> Pieces = Gen.OneOf(
        Gen.OneOf(
            "{", "}", "[", "]", ",", ":", "null", "true", "0", "-1", "1e999", "\"\"", "\"a\"", "\"\\ud800\"",
            "99999999999999999999", "\"$type\":\"System.Uri, System\"", "\"$id\":\"1\"", "\"$ref\":\"1\"", "\"View\":1",
            "\"Number\":2", "\"Header\":{", "\"Votes\":[", "\"Weights\":{", "\"Text\":", "\"Body\":\"AAAA\""),
        Gen.String[0, 8]);

    private static readonly Gen<Proposal> Proposals = Gen.Select(
        Gen.Int, Gen.String[0, 20], Gen.Select(Gen.Int, Gen.Int, (view, number) => new Vote(view, number)).Array[0, 5],
        Gen.Dictionary(Gen.String[0, 5].Select(Valid), Gen.Long)[0, 5], Gen.Byte.Array[0, 20],
        (view, text, votes, weights, body) => new Proposal(new Header(view, Valid(text)), [.. votes], weights, body));

    private readonly ExtendedActorSystem _system = (ExtendedActorSystem)ActorSystem.Create(
        "hostile", ConfigurationFactory.ParseString("akka.loglevel = OFF\nakka.stdout-loglevel = OFF"));

    private readonly PayloadCodec _codec;

    public HostileJsonProperties() => _codec = new(_system, FrameLimit, MessageTable.Empty.With(Known));

    public void Dispose() => _system.Dispose();

    [Fact]
    public void Arbitrary_bytes_give_a_known_message_or_a_refusal() =>
        Gen.Select(Gen.OneOf(Known), Pieces.Array[0, 30]).Seeded().Sample((type, pieces) =>
            IsReadOrRefused(type, Encoding.UTF8.GetBytes(string.Concat(pieces))), iter: RandomRuns.Of(20_000));

    [Fact]
    public void A_message_with_bytes_changed_or_cut_off_is_a_known_message_or_a_reason() =>
        Gen.Select(Proposals, Gen.Int[0, 500], Gen.Byte, Gen.Bool).Seeded().Sample((message, at, value, cut) =>
        {
            Assert.True(_codec.TryWrite(message, isPlain: false, out var written, out _));
            var bytes = written!.Data.ToArray();
            at %= bytes.Length + 1;
            if (cut)
                bytes = bytes[..at];
            else if (at < bytes.Length)
                bytes[at] = value;
            IsReadOrRefused(typeof(Proposal), bytes);
        }, iter: RandomRuns.Of(5_000));

    [Fact]
    public void A_message_comes_out_as_it_went_in() => Proposals.Seeded().Sample(message =>
    {
        Assert.True(_codec.TryWrite(message, isPlain: false, out var written, out _));
        var read = Assert.IsType<Proposal>(_codec.Read(new(1, written!.Serializer, written.Manifest, written.Data)));
        Assert.Equal(message.Header, read.Header);
        Assert.Equal(message.Votes.AsEnumerable(), read.Votes);
        Assert.Equal(
            message.Weights.OrderBy(w => w.Key, StringComparer.Ordinal),
            read.Weights.OrderBy(w => w.Key, StringComparer.Ordinal));
        Assert.Equal(message.Body, read.Body);
    }, iter: RandomRuns.Of(2_000));

    public static TheoryData<string, string> Amplifying => new()
    {
        {
            "votes without members",
            "{\"Header\":{\"View\":1},\"Weights\":{},\"Body\":\"\",\"Votes\":[" + Many("{}") + "]}"
        },
        { "numbers without end", "{\"Header\":{\"View\":" + new string('9', FrameLimit - 50) + "}}" },
        { "brackets", "{\"Votes\":" + new string('[', FrameLimit - 50) },
        {
            "a dictionary",
            "{\"Weights\":{" + string.Join(',', Enumerable.Range(0, 12_000).Select(i => $"\"{i}\":1")) + "}}"
        },
        {
            "members that nobody knows",
            "{" + string.Join(',', Enumerable.Range(0, 12_000).Select(i => $"\"{i}\":1")) + "}"
        },
    };

    [Theory]
    [MemberData(nameof(Amplifying))]
    public void A_malicious_frame_costs_no_more_than_a_few_frames(string what, string json)
    {
        var bytes = Encoding.UTF8.GetBytes(json);
        Assert.True(bytes.Length <= FrameLimit, what);
        var payload = new Payload(1, PayloadCodec.JsonMessage, typeof(Proposal).ToString(), bytes);
        _codec.Read(payload);

        var before = GC.GetAllocatedBytesForCurrentThread();
        Assert.Null(_codec.Read(payload, out var refusal));
        var frames = what == "a dictionary" ? 12 : 8; // The dictionary is valid, so all its entries are read.
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, frames * FrameLimit);
        Assert.NotEmpty(refusal!);
    }

    private void IsReadOrRefused(Type type, byte[] bytes)
    {
        var read = _codec.Read(new(1, PayloadCodec.JsonMessage, type.ToString(), bytes), out var refusal);
        if (read is null)
        {
            Assert.NotEmpty(refusal!);
            return;
        }
        Assert.Equal(type, read.GetType());
        if (read is Proposal proposal)
        {
            Assert.All(proposal.Votes, Assert.NotNull);
            Assert.NotNull(proposal.Header.Text);
        }
    }

    private static string Many(string what) =>
        string.Join(',', Enumerable.Repeat(what, (FrameLimit - 100) / (what.Length + 1)));

    // Replaces unpaired surrogates, because the codec refuses a string that contains one.
    private static string Valid(string text) => string.Concat(text.EnumerateRunes());

    private sealed record Vote(int View, int Number);

    private sealed record Header(int View, string Text = "");

    private sealed record Proposal(
        Header Header, ImmutableArray<Vote> Votes, IReadOnlyDictionary<string, long> Weights, byte[] Body);
}
