using System.Reflection;
using Akka.Actor;
using CretoAkka.Replicas.Actors;

namespace CretoAkka.Replicas.Tests.Actors;

/// <summary>A node that is not trusted may make any type of ours, by Akka's catch-all serializer.</summary>
[Trait("Decision", "D18")]
public sealed class InsideMessagesTests
{
    public static TheoryData<Type> Told => [
        .. new[] { typeof(ReplicaProtocol), typeof(GatewayProtocol) }.SelectMany(type => type.GetNestedTypes()),
        .. new[] { typeof(ReplicaActor), typeof(GatewayActor), typeof(NextKinds) }
            .SelectMany(type => type.GetNestedTypes(BindingFlags.NonPublic))
            .Where(type => !type.Name.StartsWith('<') && type.Name != "Outstanding")]; // What an actor keeps.

    [Theory]
    [MemberData(nameof(Told))]
    public void Every_internal_message_type_is_marked_as_possibly_harmful(Type type) =>
        Assert.True(typeof(IPossiblyHarmful).IsAssignableFrom(type), $"{type} could be told from anywhere.");
}
