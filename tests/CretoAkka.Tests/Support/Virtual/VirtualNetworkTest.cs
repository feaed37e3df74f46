using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Quorums;
using CretoAkka.Sessions;

namespace CretoAkka.Tests.Support.Virtual;

/// <summary>Tests over a <see cref="VirtualNetwork"/> with a seed.</summary>
public abstract class VirtualNetworkTest : IDisposable
{
    protected static readonly PeerId A = "a";
    protected static readonly PeerId B = "b";

    /// <summary>The acknowledgement timeout. Three markers are sent in this time.</summary>
    protected static readonly TimeSpan T = Ms(900);
    protected static readonly TimeSpan KeepAlive = Ms(1000);
    protected static readonly TimeSpan OpenTimeout = TestSettings.OpenTimeout;

    internal static readonly PeerSettings Peer = TestSettings.Peer with { RequestTimeout = T };

    // A TestKit leaves its actor on the thread. It would be the sender of this test's messages, and make them larger.
    protected VirtualNetworkTest() => Akka.Actor.Internal.InternalCurrentActorCellKeeper.Current = null;

    private protected VirtualNetwork Network { get; private set; } = new() { Seed = 1, Hocon = PlainSerializer.Hocon };

    public void Dispose()
    {
        Network.Dispose();
        GC.SuppressFinalize(this);
    }

    internal static CretoSettings With(Func<SessionSettings, SessionSettings> session, PeerSettings? peer = null)
    {
        var settings = TestSettings.Of(peer ?? Peer);
        return settings with { Session = session(settings.Session) };
    }

    /// <summary>Drops the seed, for a test that is about threads. Call it before the first node starts.</summary>
    protected void UseThreadPool() =>
        Network = new() { Hocon = Network.Hocon, Authenticators = Network.Authenticators };

    protected void SetLatency(TimeSpan latency) =>
        Network.Wire("a", "b").Latency = Network.Wire("b", "a").Latency = latency;

    /// <summary>Runs the actors, so that a task that waits for them can be awaited.</summary>
    protected TTask Settled<TTask>(TTask task)
        where TTask : Task
    {
        Network.Settle();
        return task;
    }

    /// <summary>Two nodes, a and b, whose session from a to b is open.</summary>
    private protected (VirtualNode A, VirtualNode B) Joined(PeerSettings? peer = null, CretoSettings? settings = null)
    {
        var (a, b) = Network.Pair(peer ?? Peer, settings);
        Network.PassUntil(() => a.Circuits.GetMessages(B).IsEstablished, Ms(2000));
        return (a, b);
    }

    /// <summary>Cuts both wires between a and b until a's circuit is open.</summary>
    private protected void CutUntilOpen(VirtualNode a)
    {
        Cut(true);
        Network.PassUntil(() => a.Circuits.GetState(B) == CircuitState.Open, Ms(4000));
    }

    /// <summary>Cuts a peer off, without rate-limited sending to it.</summary>
    private protected void Quarantine(VirtualNode a, PeerId peer)
    {
        a.Circuits.ReportEvidence(peer, EvidenceKind.Equivocation);
        Network.Settle();
    }

    /// <summary>Drops all traffic between a and b, or restores it.</summary>
    private protected void Cut(bool cut)
    {
        Network.Wire("a", "b").Loses = _ => cut;
        Network.Wire("b", "a").Loses = _ => cut;
    }

    private protected static bool IsData(object message) => message is SessionProtocol.Frame { Payloads.Length: > 0 };
}
