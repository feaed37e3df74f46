using Akka.Actor;

namespace CretoAkka.Quorums;

/// <summary>What is known about the actor that has answered for a member. Two names may lead to one actor.</summary>
/// <param name="Process">The process that has replied. 0 if that is unknown.</param>
/// <param name="Node">The address of that process, if the member has one.</param>
/// <param name="Target">The path of the actor, if the member has no <paramref name="Actor"/>.</param>
/// <param name="Actor">The actor, if the application has given its reference.</param>
internal readonly record struct Responder(long Process, Address? Node, string? Target, IActorRef? Actor)
{
    private string? Path => Target ?? Actor?.Path.ToStringWithoutAddress();

    /// <summary>Returns whether two members have the same actor.</summary>
    /// <remarks>An address may be spelt in many ways, and a process may restart between its two replies.</remarks>
    public bool IsSameAs(in Responder other) => Actor is not null && other.Actor is not null
        ? Actor.Equals(other.Actor)
        : ((Process != 0 && Process == other.Process) || (Node is not null && Node == other.Node))
            && Path == other.Path;
}
