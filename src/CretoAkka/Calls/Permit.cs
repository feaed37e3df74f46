namespace CretoAkka.Calls;

/// <summary>The right to use a peer once. <see cref="PeerCircuits.TryAcquire"/> returns it.</summary>
/// <remarks>
/// Pass the permit to <see cref="PeerCircuits.Complete"/> with the outcome. A permit that is not completed before its
/// deadline counts as a failure. All copies of a permit are the same permit, and only the first completion counts.
/// <c>default</c> is not a valid permit.
/// </remarks>
public readonly struct Permit : IEquatable<Permit>
{
    internal Permit(PermitSlot slot, long version)
    {
        Slot = slot;
        Version = version;
    }

    internal PermitSlot? Slot { get; }

    internal long Version { get; }

    /// <inheritdoc/>
    public bool Equals(Permit other) => ReferenceEquals(Slot, other.Slot) && Version == other.Version;

    /// <inheritdoc/>
    public override bool Equals(object? obj) => obj is Permit other && Equals(other);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Slot, Version);

    /// <summary>Whether two values are the same permit.</summary>
    public static bool operator ==(Permit left, Permit right) => left.Equals(right);

    /// <summary>Whether two values are different permits.</summary>
    public static bool operator !=(Permit left, Permit right) => !left.Equals(right);
}
