namespace CretoAkka.Peers;

/// <summary>Who holds a peer, and how it was used. These facts decide what the peer is. Immutable.</summary>
/// <remarks>
/// The cluster sensor holds its peers as the application does, by adding them. Whether a peer is a member is not stored
/// here, because each epoch can change it.
/// </remarks>
internal sealed record PeerRole
{
    /// <summary>The role of a peer that has only a handle. It is not known yet whether its name is made up.</summary>
    public static readonly PeerRole Unused = new();

    public static readonly PeerRole Listed = new() { IsListed = true };
    public static readonly PeerRole Added = new() { IsAdded = true };
    public static readonly PeerRole Called = new() { WasCalled = true };
    public static readonly PeerRole Heard = new() { WasHeard = true };

    /// <summary>
    /// The role of a peer that a message to it, a reported outcome or evidence creates. A lying peer may have made up
    /// that name, so it needs the same room as a name that is heard.
    /// </summary>
    public static readonly PeerRole Named = new() { WasCalled = true, WasHeard = true };

    /// <summary>Whether the settings have a section for the peer.</summary>
    public bool IsListed { get; init; }

    /// <summary>Whether the application has added the peer.</summary>
    public bool IsAdded { get; init; }

    /// <summary>The latest address from the application, if it has added the peer with an address.</summary>
    public string? AddedAddress { get; init; }

    /// <summary>Whether the peer got settings in code, which a reload leaves alone.</summary>
    public bool HasOwnSettings { get; init; }

    /// <summary>Whether the application has called the peer, reported an outcome, or created it by a use.</summary>
    public bool WasCalled { get; init; }

    /// <summary>Whether this node has admitted the peer's messages.</summary>
    public bool WasHeard { get; init; }

    /// <summary>Whether the peer was a member at the end of an epoch, or at its own removal.</summary>
    public bool WasMember { get; init; }

    /// <summary>Whether the peer took messages before it was removed.</summary>
    public bool HasLeft { get; init; }

    public bool IsHeld => IsListed || IsAdded || HasOwnSettings;

    public bool MayBeForgotten(bool isMember) => !IsHeld && !isMember;

    /// <summary>Returns whether the peer is only called. Its messages need a place, like those of a stranger.</summary>
    public bool IsService(bool isMember) => MayBeForgotten(isMember) && WasCalled && !WasHeard;

    /// <summary>Returns whether the peer takes a place in <c>max-unknown-peers</c>, if members are declared.</summary>
    public bool IsUnknown(bool isMember) => MayBeForgotten(isMember) && !IsService(isMember);

    /// <summary>Returns whether the peer only sends messages, so that its end is no fault.</summary>
    public bool IsClient(bool isMember) => MayBeForgotten(isMember) && WasHeard && !WasCalled;

    /// <summary>Returns the role after a reported outcome, which makes no service of an unused name.</summary>
    public PeerRole AfterReport() => this with { WasCalled = true, WasHeard = WasHeard || !(IsHeld || WasCalled) };
}
