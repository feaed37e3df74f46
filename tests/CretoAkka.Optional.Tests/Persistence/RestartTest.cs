using CretoAkka.Core.Circuits;
using CretoAkka.Quorums;
using CretoAkka.Testing;

namespace CretoAkka.Persistence.Tests;

/// <summary>Tests with one node, node-1, that runs in virtual time and is restarted repeatedly.</summary>
public abstract class RestartTest : IDisposable
{
    private const string Settings = """
        creto.circuit-breaker.timeout = 1h
        creto.memory.restore-timeout = 20s

        """;

    protected VirtualNetwork Network { get; } = new();

    protected string Folder { get; } = Directory.CreateTempSubdirectory("creto-memory-").FullName;

    /// <summary>The settings that name the store.</summary>
    protected abstract string Store { get; }

    public void Dispose()
    {
        Network.Dispose();
        Directory.Delete(Folder, recursive: true);
        GC.SuppressFinalize(this);
    }

    protected VirtualNode Start(string more = "") => Network.Start("node-1", hocon: $"{Settings}{Store}\n{more}");

    /// <summary>Runs a process that quarantines a peer, and stops at once.</summary>
    protected void Quarantine(PeerId peer, string more = "")
    {
        using var node = Start(more);
        node.Circuits.ReportEvidence(peer, EvidenceKind.Equivocation);
    }

    protected static IEnumerable<string> Charged(VirtualNode node) =>
        node.Circuits.GetQuorum().Charged.Select(peer => peer.Value);

    protected static void Trip(VirtualNode node, PeerId peer)
    {
        for (var i = 0; i < 5; i++)
            node.Circuits.RecordFailure(peer);
        Assert.Equal(CircuitState.Open, node.Circuits.GetState(peer));
    }

    protected static void AssertOneError(VirtualNode node, string part) =>
        Assert.Contains(part, Assert.Single(node.Errors).Message.ToString(), StringComparison.Ordinal);
}
