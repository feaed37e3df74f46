using System.Runtime.CompilerServices;
using Akka.Actor;
using CretoAkka.Circuits;
using CretoAkka.Gates;
using CretoAkka.Peers;
using CretoAkka.Quorums;

namespace CretoAkka.Tests.Peers;

/// <summary>The internal messages of the library's actors.</summary>
[Trait("Rule", "failure-detection")]
public sealed class OwnMessagesTests
{
    // Not messages: an actor's data and its producer.
    private static readonly string[] Kept = ["Tracked", "Producer"];

    private static readonly Type?[] PartsOfActors = [typeof(RemovedCircuit), typeof(SendEvents)];

    public static TheoryData<Type> Types => [.. typeof(PeerCircuits).Assembly.GetTypes()
        .Where(type => !type.IsAbstract && !type.IsDefined(typeof(CompilerGeneratedAttribute), false))
        .Where(type => IsOfAnActor(type) || IsCommand(type) || IsEvent(type))];

    [Theory]
    [MemberData(nameof(Types))]
    public void An_internal_message_from_an_untrusted_node_is_rejected(Type type) =>
        Assert.True(typeof(IPossiblyHarmful).IsAssignableFrom(type), $"{type} could be told from anywhere.");

    [Theory]
    [MemberData(nameof(Types))]
    public void Serialize_messages_leaves_a_message_of_the_library_alone(Type type) =>
        Assert.True(type.IsAssignableTo(typeof(INoSerializationVerificationNeeded)), $"Akka would serialize {type}.");

    private static bool IsOfAnActor(Type type) =>
        (typeof(ActorBase).IsAssignableFrom(type.DeclaringType) || PartsOfActors.Contains(type.DeclaringType))
        && !Kept.Contains(type.Name, StringComparer.Ordinal);

    private static bool IsCommand(Type type) =>
        typeof(CircuitProtocol.ICommand).IsAssignableFrom(type)
        || typeof(PeerProtocol.IPeerCommand).IsAssignableFrom(type)
        || typeof(IGateNotice).IsAssignableFrom(type)
        || type == typeof(CircuitProtocol.Broadcast)
        || type == typeof(CircuitProtocol.AdvanceWatermark);

    // A subscriber or an actor would trust such a message if another node could send it.
    private static bool IsEvent(Type type) =>
        typeof(CircuitProtocol.IEvent).IsAssignableFrom(type)
        || typeof(QuorumProtocol.IEvent).IsAssignableFrom(type)
        || type == typeof(InstanceEvent)
        || type == typeof(CircuitProtocol.Delivery);
}
