using System.Runtime.Serialization;

namespace CretoAkka.Payloads;

/// <summary>
/// The cause of a <see cref="Akka.Actor.Status.Failure"/> that a peer has sent. Only the type name and the message of
/// the original exception travel, as text. The peer chooses that text.
/// </summary>
[Serializable]
public sealed class PeerFailureException : Exception
{
    /// <summary>Creates the exception.</summary>
    /// <param name="message">The text, such as <c>InvalidOperationException: This node is not the leader.</c></param>
    public PeerFailureException(string message)
        : base(message)
    {
    }

#pragma warning disable SYSLIB0051 // Akka's default serializer needs it.
    private PeerFailureException(SerializationInfo info, StreamingContext context)
        : base(info, context)
    {
    }
#pragma warning restore SYSLIB0051
}
