using System.Collections.Immutable;
using Akka;
using Akka.Actor;
using CretoAkka.Payloads;
using Newtonsoft.Json;

namespace CretoAkka.Tests.Payloads;

/// <summary>Payloads that a released node has written, with and without <c>trusted-peers</c>.</summary>
/// <remarks>A line of the file has a name, the sender's setting, a serializer, a manifest, and Base64.</remarks>
[Trait("Rule", "failure-detection")]
public sealed class RecordedPayloadTests() : CodecTest("""
    akka.actor.provider = remote
    akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
    """)
{
    internal static readonly Dictionary<string, object> Messages = new()
    {
        ["text"] = "a\n//creto:AAAA",
        ["number"] = 7,
        ["decimal"] = 1.10m,
        ["guid"] = Guid.AllBitsSet,
        ["enum"] = Role.Leader,
        ["done"] = Done.Instance,
        ["array"] = (string[])["a", "\n//creto:AAAA"],
        ["list"] = new List<Vote> { new(1) },
        ["immutable list"] = ImmutableList.Create(1),
        ["empty success"] = new Status.Success(null),
        ["success"] = new Status.Success(Role.Leader),
        ["success with a set"] = new Status.Success(new Group([1])),
        ["record"] = new Vote(1),
        ["record with a set"] = new Group([1, 2]),
        ["record with a URI"] = new Link(new("https://example.org/a")),
        ["ignored member that the constructor needs"] = new Needed("p"),
        ["ignored member in front of a private field"] = new Fronted { Count = 4 },
    };

    [Fact]
    public void Every_recorded_payload_is_read_whether_or_not_the_receiver_trusts_its_peers()
    {
        var lines = File.ReadAllLines(Path.Combine(WorkingCopy.Root, "tests/CretoAkka.Tests/Payloads/recorded.tsv"));
        var trusting = new PayloadCodec(Node, 100_000, Table, trustsPeers: true);

        Assert.Equal(2 * Messages.Count, lines.Length);
        Assert.All(lines.Select(line => line.Split('\t')), line =>
        {
            var payload = new Payload(1, int.Parse(line[2], null), line[3], Convert.FromBase64String(line[4]));
            Assert.All([Codec, trusting], reader => Assert.True(
                StateComparer.AreEqual(Messages[line[0]], reader.Read(payload, out var refusal) ?? refusal!, out _)));
        });
    }

    private enum Role
    {
        Follower,
        Leader,
    }

    private sealed record Vote(int View);

    private sealed record Group(HashSet<int> Ids);

    private sealed record Link(Uri To);

    private sealed record Needed([property: JsonIgnore] string Password);

    private sealed record Fronted
    {
        [JsonProperty]
        private int _count;

        [JsonIgnore]
        public int Count { get => _count; set => _count = value; }
    }
}
