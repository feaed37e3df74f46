using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Replication;
using CretoAkka.Pbft.Store;
using CretoAkka.Simulation.Engine;

namespace CretoAkka.Replicas.Actors;

/// <summary>Runs a view change in memory, so that the JIT has compiled its code before a real one.</summary>
/// <remarks>Clients wait during a view change, and compiling its code takes longer than running it.</remarks>
internal sealed class WarmUp
{
    private static readonly ReplicaGroup Group = new(["a", "b", "c", "d"]);
    private static readonly Lazy<Task> Started = new(() => Task.Run(() => new WarmUp().ChangeView()));

    private readonly List<Replica> _replicas =
    [
        .. Group.Replicas.Select(name =>
            new Replica(Group, ReplicaSettings.Default, new FastSigner(name), new FastVerifier(), new KeyValueStore())),
    ];

    /// <summary>Starts the warm-up on the thread pool, once for each process.</summary>
    public static void Start() => _ = Started.Value;

    /// <summary>Commits a request, loses the primary, and commits another. Returns the remaining replicas.</summary>
    public IReadOnlyList<Replica> ChangeView()
    {
        Deliver(Request(1), TimeSpan.Zero);
        _replicas.RemoveAt(0);
        Deliver(Request(2), TimeSpan.Zero);
        Deliver(ReplicaInput.Tick.Instance, ReplicaSettings.Default.ViewTimeout);
        return _replicas;
    }

    private static ReplicaInput.Receive Request(long timestamp) =>
        new(SignedMessage.Sign(new Request("client", timestamp, Bytes.Of([0])), new FastSigner("client")));

    // Gives all replicas an input, and then each other's messages until they are silent.
    private void Deliver(ReplicaInput first, TimeSpan now)
    {
        var queue = new Queue<(Replica To, ReplicaInput Input)>(_replicas.Select(replica => (replica, first)));
        while (queue.TryDequeue(out var next))
        {
            foreach (var sent in next.To.Step(next.Input, now).OfType<ReplicaOutput.Broadcast>())
            {
                foreach (var other in _replicas.Where(replica => replica != next.To))
                    queue.Enqueue((other, new ReplicaInput.ReceiveFrame(sent.Message.Encoded.Span.ToArray())));
            }
        }
    }
}
