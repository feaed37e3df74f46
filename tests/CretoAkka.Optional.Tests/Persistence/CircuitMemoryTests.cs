using System.Text;
using Akka.Actor;
using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Quorums;

namespace CretoAkka.Persistence.Tests;

/// <summary>The peer state that a node restores after an unclean shutdown.</summary>
public sealed class CircuitMemoryTests : IDisposable
{
    private const string Settings = """
        creto { node = "node-1", circuit-breaker { timeout = 1h, backoff { factor = 2, max = 1d } } }
        akka { loglevel = OFF, stdout-loglevel = OFF }

        """;

    private const string Head = """{"version":1,"writtenAt":"2026-12-20T10:00:00+00:00","charged":""";

    private readonly string _directory = Directory.CreateTempSubdirectory("creto-memory-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    [Trait("Rule", "quarantine")]
    public async Task A_proven_liar_is_quarantined_after_a_restart_until_it_is_released()
    {
        using (var first = Start())
        {
            var circuits = PeerCircuits.Get(first);
            circuits.ReportEvidence("liar", EvidenceKind.Equivocation);
            await StoredAsync("\"charged\":[\"liar\"]");
        }

        using (var second = Start())
        {
            var circuits = PeerCircuits.Get(second);
            circuits.AddPeer("liar");
            Assert.Equal(CircuitMode.Quarantined, circuits.GetStats("liar").Mode);

            circuits.ReleaseQuarantine("liar");
            await StoredAsync("\"charged\":[]");
        }

        using var third = Start();
        var forgiven = PeerCircuits.Get(third);
        forgiven.AddPeer("other");
        forgiven.ReportEvidence("other", EvidenceKind.Equivocation);
        await StoredAsync("\"charged\":[\"other\"]");
        Assert.NotEqual(CircuitMode.Quarantined, forgiven.GetStats("liar").Mode);
    }

    [Fact]
    [Trait("Rule", "open-period")]
    public async Task An_open_circuit_is_open_after_a_restart_with_its_back_off()
    {
        using (var first = Start())
        {
            Trip(PeerCircuits.Get(first), "dead");
            await StoredAsync("\"trips\":1");
        }

        using var second = Start();
        var circuits = PeerCircuits.Get(second);
        circuits.AddPeer("dead");
        var stats = circuits.GetStats("dead");

        Assert.Equal((CircuitState.Open, TransitionCause.Recalled), (stats.State, stats.Cause));
        Assert.InRange(stats.RetryAfter!.Value, TimeSpan.FromMinutes(50), TimeSpan.FromHours(1));
        Assert.Equal(1, circuits.Parts.Memory.Open["dead"].BackoffExponent);
    }

    [Fact]
    public void Version_1_is_read_by_every_later_version()
    {
        var stored = StoredCircuits.TryRead(
            """
            {"version":1,"writtenAt":"2026-12-20T10:00:00+00:00","charged":["node-4"],"open":[
              {"peer":"node-3","left":30.5,"trips":2,"cause":"ConsecutiveFailures","lastFailure":"Unacknowledged",
               "isSessionSilent":true},
              {"peer":"node-2","left":0,"trips":0,"cause":"SomethingLater","lastFailure":"SomethingLater",
               "isSessionSilent":false}],"later":"is ignored"}
            """u8.ToArray(),
            out _);

        var (open, charged) = stored!.At(new DateTimeOffset(2026, 12, 20, 10, 0, 10, TimeSpan.Zero));

        Assert.Equal(["node-4"], charged);
        Assert.Equal(
            new RememberedCircuit(
                TimeSpan.FromSeconds(20.5), 2, TransitionCause.ConsecutiveFailures, FailureCause.Unacknowledged, true),
            open["node-3"]);
        Assert.Equal(
            new RememberedCircuit(TimeSpan.Zero, 0, TransitionCause.None, FailureCause.Unspecified, false),
            open["node-2"]);
    }

    [Theory]
    [InlineData("""{"version":2}""", "it has format version 2, but this program reads only 1", true)]
    [InlineData("""{"version":1}""", "its JSON is not valid: ", false)]
    [InlineData("scrambled", "its JSON is not valid: ", false)]
    [InlineData($"{Head}[\"\"],\"open\":[]}}", "a value in it is impossible", false)]
    [InlineData($"{Head}[null],\"open\":[]}}", "a value in it is impossible", false)]
    [InlineData($"{Head}[],\"open\":[null]}}", "a value in it is impossible", false)]
    [InlineData($$"""{{Head}}[],"open":[{"peer":"a"},{"peer":"a"}]}""", "a value in it is impossible", false)]
    public void An_unreadable_snapshot_is_refused_with_the_reason(string written, string reason, bool isLater)
    {
        Assert.Null(StoredCircuits.TryRead(Encoding.UTF8.GetBytes(written), out var flaw));
        Assert.StartsWith(reason, flaw.Reason, StringComparison.Ordinal);
        Assert.Equal(isLater, flaw.IsLater);
    }

    // These are the forms that releases after the first have written. Do not change them.
    [Theory]
    [InlineData("", "883164411c1cd0d41872cf40c82db31cccf710d4f118287ebabda90c4cfc3a85")]
    [InlineData(",\"allowsEarlyProbes\":true", "c23ddca015a01d49a99f0c0562a57c718d8c3770402b4a42189c9cb1cf74d6f9")]
    public void A_snapshot_with_a_checksum_of_an_earlier_release_opens_whole(string laterField, string checksum)
    {
        var json = Head + """["liar"],"open":[{"peer":"node-3","left":30.5,"trips":2,"cause":"ConsecutiveFailures","""
            + $$"""
                "lastFailure":"Reported","isSessionSilent":true{{laterField}}}],"checksum":"{{checksum}}"}
                """;

        var stored = StoredCircuits.TryRead(Encoding.UTF8.GetBytes(json), out _);

        Assert.NotNull(stored);
        Assert.Equal("liar", Assert.Single(stored.Charged));
        Assert.Equal(
            new StoredCircuit("node-3", 30.5, 2, "ConsecutiveFailures", "Reported", true, laterField.Length > 0),
            Assert.Single(stored.Open));
    }

    [Fact]
    public void No_flipped_bit_changes_what_is_restored_or_passes_for_a_later_version()
    {
        var stored = new StoredCircuits
        {
            Version = 1,
            WrittenAt = DateTimeOffset.UnixEpoch,
            Charged = ["node-4"],
            Open = [new("node-3", 30.5, 2, "ConsecutiveFailures", "Reported", IsSessionSilent: true)],
        };
        var written = stored.Write();

        for (var bit = 0; bit < 8 * written.Length; bit++)
        {
            var flipped = written.ToArray();
            flipped[bit / 8] ^= (byte)(1 << (bit % 8));
            var read = StoredCircuits.TryRead(flipped, out var flaw);
            Assert.True(read is null ? !flaw.IsLater : read.Write().SequenceEqual(written), $"Bit {bit}");
        }
    }

    [Theory]
    [InlineData("directory", "FILE/x", "a directory that this process can write to")]
    [InlineData("snapshot-store", "akka.persistence.snapshot-store.inmem", "a store that outlives the process")]
    [InlineData("snapshot-store", "akka.persistence.no-snapshot-store", "a store that outlives the process")]
    [InlineData("snapshot-store", "akka.persistence.snapshot-store.sql", "the path of a snapshot store")]
    public void A_store_that_is_not_durable_is_refused_at_the_start(string key, string value, string expected)
    {
        // No operating system can create a directory below a file.
        value = value.Replace("FILE", GetType().Assembly.Location.Replace('\\', '/'), StringComparison.Ordinal);
        using var system = Start($"creto.memory {{ directory = \"\", {key} = \"{value}\" }}");

        var refused = Assert.Throws<CretoConfigurationException>(() => PeerCircuits.Get(system));

        Assert.Contains($"creto.memory.{key} is ", refused.Message, StringComparison.Ordinal);
        Assert.Contains($"; expected {expected}", refused.Message, StringComparison.Ordinal);
    }

    private static void Trip(PeerCircuits circuits, PeerId peer)
    {
        for (var i = 0; i < 5; i++)
            circuits.RecordFailure(peer);
        Assert.Equal(CircuitState.Open, circuits.GetState(peer));
    }

    private ActorSystem Start(string more = "") => ActorSystem.Create("node", CretoConfiguration.Reference
        .WithText($"{Settings}creto.memory.directory = \"{_directory.Replace('\\', '/')}\"\n{more}", "node.conf")
        .ToConfig());

    private Task StoredAsync(string part) => Await.ThatAsync(
        () => Directory.EnumerateFiles(_directory, "snapshot-*").Any(file => Has(file, part)), $"{part} is stored");

    private static bool Has(string file, string part)
    {
        try
        {
            return File.ReadAllText(file).Contains(part, StringComparison.Ordinal);
        }
        catch (IOException)
        {
            return false; // The store has just removed the file, or is writing it.
        }
    }
}
