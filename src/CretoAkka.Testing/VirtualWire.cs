namespace CretoAkka.Testing;

/// <summary>One direction of the connection between two nodes. Get it from <see cref="VirtualNetwork.Wire"/>.</summary>
public sealed class VirtualWire
{
    internal VirtualWire(VirtualBandwidth ofSender, VirtualBandwidth ofReceiver)
    {
        Bandwidths = [new(), ofSender, ofReceiver];
        Delay = _ => Latency;
        Loses = _ => IsCut;
    }

    /// <summary>How long a message takes to arrive. Default: 5 ms.</summary>
    public TimeSpan Latency { get; set; } = TimeSpan.FromMilliseconds(5);

    /// <summary>How many bytes the wire carries in a second. Default: null, for no limit.</summary>
    /// <remarks>Messages to a peer without a session are not serialized, and count as empty.</remarks>
    /// <exception cref="ArgumentOutOfRangeException">The value is not positive.</exception>
    public long? BytesPerSecond { get => Bandwidths[0].BytesPerSecond; set => Bandwidths[0].BytesPerSecond = value; }

    /// <summary>Whether the wire is cut, so that all messages in this direction are lost.</summary>
    public bool IsCut { get; set; }

    /// <summary>Whether messages are held back. They arrive once this property is false again.</summary>
    public bool IsFrozen { get; set; }

    /// <summary>The wire's own bandwidth, and those that it shares with other wires.</summary>
    internal VirtualBandwidth[] Bandwidths { get; }

    internal bool IsLimited => Array.Exists(Bandwidths, static one => one.BytesPerSecond is not null);

    /// <summary>Returns how long a message takes to arrive.</summary>
    internal Func<object, TimeSpan> Delay { get; set; }

    /// <summary>Returns whether a message is lost.</summary>
    internal Func<object, bool> Loses { get; set; }

    /// <summary>
    /// Maps a sent message to the messages that arrive: the message itself, several copies, or another message.
    /// </summary>
    internal Func<object, IEnumerable<object>> Carries { get; set; } = static message => [message];

    /// <summary>Whether resolving the address throws an exception at the sender.</summary>
    internal bool ResolveThrows { get; set; }
}
