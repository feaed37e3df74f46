using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;

namespace CretoAkka.Delivery.Tests.Support;

/// <summary>Tests in which the node a sends to the node b, with default settings unless they say otherwise.</summary>
public abstract class TwoNodes : IDisposable
{
    protected static readonly MessageTraits Critical = new() { Class = MessageClass.Critical };
    protected static readonly MessageTraits Bulk = new() { Class = MessageClass.Bulk };

    protected VirtualNetwork Network { get; private set; } = new() { Seed = 1 };

    protected VirtualNode A => Network.Nodes["a"];

    protected VirtualNode B => Network.Nodes["b"];

    protected MessageStats Stats => A.Circuits.GetMessages("b");

    protected CircuitState State => A.Circuits.GetState("b");

    protected IEnumerable<int> Numbers => B.Received.Messages.OfType<int>();

    public void Dispose()
    {
        Network.Dispose();
        GC.SuppressFinalize(this);
    }

    protected static byte[] Block(int bytes, int seed = 1)
    {
        var block = new byte[bytes];
        new Random(seed).NextBytes(block);
        return block;
    }

    /// <summary>Drops the seed, for a test that awaits actors. Call it before the first node starts.</summary>
    protected void UseThreadPool() => Network = new();

    /// <summary>Starts nodes that know each other, and waits until their timeouts have adapted.</summary>
    protected void Start(
        string hocon = "", string nodes = "ab", double roundTrip = 0.01, CretoSettings? settings = null)
    {
        foreach (var name in nodes)
            Network.Start($"{name}", settings, hocon);
        SetRoundTrip(roundTrip);
        Network.Introduce();
        Pass(3);
    }

    protected void SetRoundTrip(double seconds) =>
        Network.Wire("a", "b").Latency = Network.Wire("b", "a").Latency = Seconds(seconds / 2);

    protected void Pass(double seconds, Action? each = null) => Network.Pass(Seconds(seconds), each);

    protected void Drain(double seconds = 30) => Network.PassUntil(() => Stats.Ledger.Pending == 0, Seconds(seconds));

    protected void Send(int from, int count, MessageTraits? traits = null)
    {
        for (var i = from; i < from + count; i++)
            A.Circuits.Send("b", i, traits);
        Network.Settle();
    }

    protected void Cut(bool isCut = true) => Network.Wire("a", "b").IsCut = isCut;

    protected void CutUntilOpen()
    {
        Cut();
        Network.PassUntil(() => State == CircuitState.Open, Seconds(5));
    }
}
