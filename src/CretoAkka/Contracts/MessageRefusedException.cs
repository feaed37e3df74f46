namespace CretoAkka;

/// <summary>A message cannot be sent. The exception's text gives the reason and the remedy.</summary>
/// <param name="peer">The peer that the message was for.</param>
/// <param name="reason">Why the message cannot be sent, as a sentence.</param>
public sealed class MessageRefusedException(PeerId peer, string reason) : InvalidOperationException(reason)
{
    /// <summary>The peer that the message was for.</summary>
    public PeerId Peer { get; } = peer;
}
