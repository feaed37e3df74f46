namespace CretoAkka.Payloads;

/// <summary>
/// The cause of a <see cref="Akka.Actor.Status.Failure"/> that a peer has sent. Only the type name and the message of
/// the original exception travel, as text. The peer chooses that text.
/// </summary>
/// <param name="message">The text, such as <c>InvalidOperationException: This node is not the leader.</c></param>
public sealed class PeerFailureException(string message) : Exception(message);
