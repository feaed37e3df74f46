namespace CretoAkka.Delivery.Tests.RandomFaults;

/// <summary>The fixed parameters of one run.</summary>
/// <param name="Nodes">The number of nodes.</param>
/// <param name="OwnConnections">Whether frames cross <see cref="IPeerConnection"/>, not the virtual network.</param>
/// <param name="HasKeys">Whether sessions are authenticated.</param>
/// <param name="Confirms">Whether <c>ack</c> is <c>processed</c>.</param>
/// <param name="Relays">Whether some messages are relayed.</param>
/// <param name="IsGentle">
/// Whether all faults end within the grace period and leave the processes running, so that no message may be lost.
/// </param>
/// <param name="QueueBytes">The limit of a queue, if the run sets one.</param>
/// <param name="TotalBytes">The limit of all queues of a node, if the run sets one.</param>
internal sealed record Scenario(
    int Nodes,
    bool OwnConnections,
    bool HasKeys,
    bool Confirms,
    bool Relays,
    bool IsGentle,
    int? QueueBytes,
    int? TotalBytes)
{
    /// <summary>Whether the nodes are members, and reach each other by detour.</summary>
    public bool Detours { get; init; }

    public bool HasMembers { get => field || Detours; init; }

    public bool HoldsWhileOpen { get; init; }

    public Layout Layout { get; init; }

    public string Hocon => FormattableString.Invariant($"""
        creto.session.open-paths = ["/user/log"]
        creto.session.detours = {(Detours ? "on" : "off")}
        creto.quorum.fault-model = {(HasKeys ? "byzantine" : "crash")}
        creto.circuit-breaker.fallback.hold-while-open = {(HoldsWhileOpen ? "on" : "off")}
        creto.session.ack = {(Confirms ? "processed" : "handed-over")}
        {(QueueBytes is null ? "" : $"creto.circuit-breaker.fallback.max-queue-bytes = {QueueBytes}")}
        {(TotalBytes is null ? "" : $"creto.circuit-breaker.fallback.max-total-bytes = {TotalBytes}")}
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
            QueueBytes: isGentle || random.Next(4) > 0 ? null : 5 << 20,
            TotalBytes: isGentle || random.Next(3) > 0 ? null : 6 << 20);
    }
}
