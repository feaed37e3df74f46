using System.Reflection;
using Akka.Actor;
using CretoAkka.Replicas.Actors;

namespace CretoAkka.Replicas.Tests.Actors;

/// <summary>An untrusted node can instantiate any of our types through Akka's fallback serializer.</summary>
[Trait("Rule", "failure-detection")]
public sealed class InsideMessagesTests
{
    public static TheoryData<Type> Told => [
        .. new[] { typeof(ReplicaProtocol), typeof(GatewayProtocol) }.SelectMany(type => type.GetNestedTypes()),
        .. new[] { typeof(ReplicaActor), typeof(GatewayActor) }
            .SelectMany(type => type.GetNestedTypes(BindingFlags.NonPublic))
            .Where(type => !type.Name.StartsWith('<', StringComparison.Ordinal)
                && type.Name != "Outstanding")]; // State, not a message.

    [Theory]
    [MemberData(nameof(Told))]
    public void Every_internal_message_type_is_marked_as_possibly_harmful(Type type) =>
        Assert.True(typeof(IPossiblyHarmful).IsAssignableFrom(type), $"{type} could be told from anywhere.");
}
