namespace CretoAkka.Pbft.Messages;

/// <summary>The limits of the wire format, in bytes unless stated otherwise.</summary>
public static class MessageLimits
{
    /// <summary>A signed message as a whole. Half of what common transports carry in one frame.</summary>
    public const int Frame = 64 * 1024;

    /// <summary>The name of a replica or client, in UTF-8. At least one byte.</summary>
    public const int Id = 64;

    /// <summary>A client's operation.</summary>
    public const int Operation = 16 * 1024;

    /// <summary>The result of an operation.</summary>
    public const int Result = 16 * 1024;

    /// <summary>A signature.</summary>
    public const int Signature = 128;

    /// <summary>
    /// The maximum group size. A certificate signed by every replica still fits in a frame with the largest batch.
    /// </summary>
    public const int Replicas = 128;

    /// <summary>The number of slots that one STATUS can describe, and therefore the maximum window.</summary>
    public const int StatusSlots = 1024;

    /// <summary>Requests in a batch.</summary>
    public const int BatchRequests = 256;

    /// <summary>The total size of a batch's requests. Enough for the largest request.</summary>
    public const int BatchBytes = 32 * 1024;

    /// <summary>Digests that one message may ask for.</summary>
    public const int Digests = 64;

    /// <summary>
    /// The size of a part of a checkpoint's state. Must never change: the signed checkpoint digest depends on it, and
    /// replicas of all versions must compute the same digest.
    /// </summary>
    public const int Chunk = 16 * 1024;
}
