using System.Text;
using CretoAkka.Core.Circuits;
using CretoAkka.Testing;

namespace CretoAkka.Persistence.Tests;

/// <summary>Snapshots in a directory: damaged ones, and those of other versions.</summary>
[Trait("Rule", "quarantine")]
public sealed class DirectoryTests : RestartTest
{
    private const string Prefix = "snapshot-node-1%2Fcreto-memory";

    private static readonly Dictionary<string, Func<byte[], byte[]>> Damages = new()
    {
        ["cut off"] = bytes => bytes[..100],
        ["empty"] = _ => [],
        ["zeros"] = bytes => new byte[bytes.Length],
        ["longer"] = bytes => [.. bytes, 0],
        ["another name"] = bytes => Replace(bytes, "node-3", "node-2"),
        ["another version"] = bytes => Replace(bytes, "\"version\":1", "\"version\":3"),
    };

    public static TheoryData<string> DamageNames => [.. Damages.Keys];

    protected override string Store => $"creto.memory.directory = \"\"\"{Folder}\"\"\"";

    [Fact]
    [Trait("Rule", "peers")]
    public void A_peer_that_was_removed_while_open_is_still_open_after_a_restart()
    {
        using (var first = Start())
        {
            Trip(first, "store");
            first.Circuits.RemovePeer("store");
            Network.Pass(TimeSpan.FromSeconds(10));
        }

        var second = Start();
        second.Circuits.AddPeer("store");

        Assert.Equal(Core.Circuits.CircuitState.Open, second.Circuits.GetState("store"));
    }

    private string[] Snapshots => [.. Directory.GetFiles(Folder, $"{Prefix}-*").OrderBy(NumberOf)];

    [Fact]
    public async Task A_quarantine_is_in_force_before_the_first_message_and_call()
    {
        Quarantine("liar");

        var node = Start("creto.circuit-breaker.peers.liar.timeout = 1m");
        var liar = new RecordingRef(node.System);
        node.Circuits.AddPeer("liar", liar);
        node.Circuits.Broadcast("vote");
        var call = await node.Circuits.TryExecuteAsync("liar", _ => new ValueTask<int>(1));
        Network.Pass(TimeSpan.FromSeconds(1));

        Assert.Equal(0, call.Value);
        Assert.Empty(liar.Messages);
    }

    [Theory]
    [MemberData(nameof(DamageNames))]
    public void A_damaged_snapshot_is_kept_aside_and_the_one_before_is_restored_with_one_error(string damage)
    {
        Quarantine("liar");
        Quarantine("node-3");
        var damaged = Damages[damage](File.ReadAllBytes(Snapshots[^1]));
        File.WriteAllBytes(Snapshots[^1], damaged);

        using (var node = Start())
        {
            Assert.Equal(["liar"], Charged(node));
            node.Circuits.ReportEvidence("later", Quorums.EvidenceKind.Equivocation);
            node.Dispose();
            AssertOneError(node, "is damaged, and is kept as node-1/creto-memory/damaged");
        }

        var next = Start();
        Assert.Equal(["later", "liar"], Charged(next));
        Assert.Empty(next.Errors);
        Assert.Equal(damaged, File.ReadAllBytes(Assert.Single(Directory.GetFiles(Folder, $"{Prefix}%2Fdamaged-*"))));
    }

    [Fact]
    public void Akkas_local_store_does_not_skip_a_damaged_snapshot_silently()
    {
        var local = $$"""
            creto.memory { directory = "", snapshot-store = akka.persistence.snapshot-store.local }
            akka.persistence.snapshot-store.local.dir = "{{Folder.Replace('\\', '/')}}"
            """;
        Quarantine("liar", local);
        Quarantine("node-3", local);
        File.WriteAllBytes(Snapshots[^1], [1, 2, 3]);

        AssertOneError(Start(local), "is damaged");
    }

    [Fact]
    public void If_all_snapshots_are_damaged_the_node_logs_one_error_and_goes_on_storing()
    {
        Quarantine("liar");
        Quarantine("node-3");
        Array.ForEach(Snapshots, file => File.WriteAllBytes(file, []));

        var node = Start();
        node.Circuits.ReportEvidence("later", Quorums.EvidenceKind.Equivocation);
        node.Dispose();

        AssertOneError(node, "Restored instead: nothing");
        Assert.Equal(["later"], Charged(Start()));
    }

    [Theory]
    [InlineData($"{Prefix}-1-639338259355407532.tmp")] // As the first release named it.
    [InlineData("node-1%2Fcreto-memory.tmp")]
    public void A_process_that_was_killed_during_its_first_write_does_not_stop_later_storing(string leftover)
    {
        File.WriteAllBytes(Path.Combine(Folder, leftover), []);

        Quarantine("liar");

        var node = Start();
        Assert.Equal(["liar"], Charged(node));
        Assert.Empty(node.Errors);
    }

    [Fact]
    public void A_store_of_a_later_version_stays_untouched_even_if_its_latest_snapshot_is_damaged()
    {
        var later = Checksum.Append("""{"version":2}"""u8);
        File.WriteAllBytes(Path.Combine(Folder, $"{Prefix}-1-1"), [0x08, 0x04, 0x12, (byte)later.Length, .. later]);
        File.WriteAllBytes(Path.Combine(Folder, $"{Prefix}-2-2"), [1, 2, 3]);
        var before = Contents();

        var node = Start();
        node.Circuits.ReportEvidence("liar", Quorums.EvidenceKind.Equivocation);
        Network.Pass(TimeSpan.FromSeconds(3));
        node.Dispose();

        AssertOneError(node, "it has format version 2, but this program reads only 1");
        Assert.Equal(before, Contents());
    }

    [Fact]
    public void A_store_that_the_first_release_wrote_opens_whole()
    {
        var tests = typeof(DirectoryTests).Assembly;
        foreach (var name in tests.GetManifestResourceNames())
        {
            using var file = File.Create(Path.Combine(Folder, name["FirstRelease/".Length..]));
            tests.GetManifestResourceStream(name)!.CopyTo(file);
        }

        for (var start = 0; start < 2; start++) // The second start reads this version's snapshot.
        {
            using var node = Start();
            node.Circuits.AddPeer("node-2");
            node.Circuits.AddPeer("node-3");
            Assert.Equal(["liar"], Charged(node));
            Assert.All(node.Circuits.GetStats().Values, stats => Assert.Equal(CircuitState.Open, stats.State));
            Assert.Equal([1, 1], node.Circuits.Parts.Memory.Open.Values.Select(circuit => circuit.BackoffExponent));
            Assert.Empty(node.Errors);
        }
    }

    private Dictionary<string, byte[]> Contents() =>
        Directory.GetFiles(Folder).ToDictionary(file => file, File.ReadAllBytes);

    private static long NumberOf(string file) => long.Parse(file.Split('-')[^2], provider: null);

    private static byte[] Replace(byte[] bytes, string text, string by) =>
        Encoding.Latin1.GetBytes(Encoding.Latin1.GetString(bytes).Replace(text, by, StringComparison.Ordinal));
}
