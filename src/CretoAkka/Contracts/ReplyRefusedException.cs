using Akka.Actor;

namespace CretoAkka;

/// <summary>
/// A peer's actor has answered an <c>Ask</c>, but the reply cannot travel. The exception's text gives the reason and
/// the remedy, in the peer's words.
/// </summary>
/// <remarks>
/// This is an <see cref="AskTimeoutException"/>, because the <c>Ask</c> would have timed out over Akka.Remote. Code
/// that handles a timeout, such as Akka's tail-chopping router, thus handles this exception too.
/// </remarks>
/// <param name="peer">The peer that the reply was to come from.</param>
/// <param name="reason">Why the reply cannot travel, as a sentence.</param>
public sealed class ReplyRefusedException(PeerId peer, string reason)
    : AskTimeoutException($"The reply of {peer} was refused: {reason}")
{
    /// <summary>The peer that the reply was to come from.</summary>
    public PeerId Peer { get; } = peer;
}
