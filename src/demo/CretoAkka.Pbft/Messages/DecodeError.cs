namespace CretoAkka.Pbft.Messages;

/// <summary>Why a message could not be decoded.</summary>
public enum DecodeError
{
    /// <summary>Decoding succeeded.</summary>
    None,

    /// <summary>More than <see cref="MessageLimits.Frame"/> bytes.</summary>
    TooLarge,

    /// <summary>The input ends too early.</summary>
    Truncated,

    /// <summary>Extra bytes follow the message.</summary>
    TrailingBytes,

    /// <summary>The protocol version is not supported.</summary>
    UnknownVersion,

    /// <summary>A kind that this version does not have.</summary>
    UnknownKind,

    /// <summary>The message is not of the expected kind.</summary>
    UnexpectedKind,

    /// <summary>A number, length or count outside its bounds.</summary>
    OutOfBounds,

    /// <summary>A name that is not UTF-8.</summary>
    InvalidText,

    /// <summary>The encoding is not the canonical one.</summary>
    NotCanonical,
}
