namespace CretoAkka.Delivery.Tests;

/// <summary>What stays the same during one run.</summary>
/// <param name="Nodes">The number of nodes.</param>
/// <param name="OwnConnections">Whether frames cross <see cref="IPeerConnection"/>, not the virtual network.</param>
/// <param name="HasKeys">Whether sessions are authenticated.</param>
/// <param name="Confirms">Whether <c>ack</c> is <c>processed</c>.</param>
/// <param name="Relays">Whether some messages are relayed.</param>
/// <param name="IsGentle">Whether all faults are short and keep the processes, so that nothing may be lost.</param>
/// <param name="QueueBytes">The limit of a queue.</param>
internal sealed record Scenario(
    int Nodes, bool OwnConnections, bool HasKeys, bool Confirms, bool Relays, bool IsGentle, int QueueBytes)
{
    private const int DefaultQueueBytes = 64 << 20;

    public string Hocon => FormattableString.Invariant($"""
        creto.session.ack = {(Confirms ? "processed" : "handed-over")}
        {(QueueBytes == DefaultQueueBytes ? "" : $"creto.circuit-breaker.fallback.max-queue-bytes = {QueueBytes}")}
        """);

    public static Scenario Draw(Random random)
    {
        var (nodes, isGentle) = (random.Next(2, 5), random.Next(4) == 0);
        return new(
            nodes,
            OwnConnections: random.Next(2) == 0,
            HasKeys: random.Next(3) == 0,
            Confirms: random.Next(3) == 0,
            Relays: nodes > 2 && !isGentle && random.Next(3) == 0,
            isGentle,
            QueueBytes: isGentle || random.Next(4) > 0 ? DefaultQueueBytes : 5 << 20);
    }
}
