using System.Runtime.Serialization;

namespace CretoAkka;

/// <summary>
/// The name of a peer: any text of 1 to 256 characters. Names are compared ordinally, so they are case-sensitive.
/// </summary>
/// <remarks>
/// A string converts implicitly to a <see cref="PeerId"/>. <c>default</c> names no peer: a method that would add it as
/// a peer throws an <see cref="ArgumentException"/>.
/// </remarks>
public readonly record struct PeerId : IComparable<PeerId>, IComparable
{
    /// <summary>The maximum length of a name, in characters.</summary>
    public const int MaxLength = 256;

    private readonly string? _value;

    // The hash code is cached, because a name is looked up more often than it is created. It is never serialized,
    // because hash codes differ between processes.
    [NonSerialized]
    [IgnoreDataMember]
    private readonly int _hash;

    /// <summary>Creates the name of a peer.</summary>
    /// <param name="value">The text, 1 to 256 characters.</param>
    /// <exception cref="ArgumentException">The text is null, empty or too long.</exception>
    public PeerId(string value)
    {
        ArgumentException.ThrowIfNullOrEmpty(value);
        if (value.Length > MaxLength)
            throw new ArgumentException(
                $"A peer's name has at most {MaxLength} characters; this one has {value.Length}.", nameof(value));
        _value = value;
        _hash = HashOf(value);
    }

    /// <summary>The text of the name; empty for <c>default</c>.</summary>
    public string Value => _value ?? "";

    /// <summary>Returns whether a text can be the name of a peer.</summary>
    internal static bool IsValid(string name) => name.Length is > 0 and <= MaxLength;

    /// <summary>Creates the name of a peer from a text, like the constructor.</summary>
    /// <param name="value">The text, 1 to 256 characters.</param>
    /// <exception cref="ArgumentException">The text is null, empty or too long.</exception>
    public static implicit operator PeerId(string value) => new(value);

    /// <summary>Returns whether the left name sorts before the right name.</summary>
    public static bool operator <(PeerId left, PeerId right) => left.CompareTo(right) < 0;

    /// <summary>Returns whether the left name sorts before or with the right name.</summary>
    public static bool operator <=(PeerId left, PeerId right) => left.CompareTo(right) <= 0;

    /// <summary>Returns whether the left name sorts after the right name.</summary>
    public static bool operator >(PeerId left, PeerId right) => left.CompareTo(right) > 0;

    /// <summary>Returns whether the left name sorts after or with the right name.</summary>
    public static bool operator >=(PeerId left, PeerId right) => left.CompareTo(right) >= 0;

    /// <summary>Compares two names in ordinal order, which is the same on every node.</summary>
    public int CompareTo(PeerId other) => string.CompareOrdinal(_value, other._value);

    /// <inheritdoc/>
    int IComparable.CompareTo(object? obj) => obj switch
    {
        null => 1,
        PeerId other => CompareTo(other),
        _ => throw new ArgumentException($"A PeerId cannot be compared with a {obj.GetType().Name}.", nameof(obj)),
    };

    /// <inheritdoc/>
    public bool Equals(PeerId other) => string.Equals(_value, other._value, StringComparison.Ordinal);

    /// <inheritdoc/>
    public override int GetHashCode() => _hash != 0 || _value is null ? _hash : HashOf(_value);

    /// <summary>
    /// Returns the name in a form that is safe to log, even if a malicious peer chose it. A name that would break the
    /// line or change the text direction is quoted and escaped; any other name is returned unchanged.
    /// <see cref="Value"/> is never escaped.
    /// </summary>
    public override string ToString() => Printable.Line(Value);

    private static int HashOf(string value) => value.GetHashCode(StringComparison.Ordinal);
}
