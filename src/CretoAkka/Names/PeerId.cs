using System.Runtime.Serialization;

namespace CretoAkka;

/// <summary>
/// The name of a peer: any text of 1 to 256 characters. Names are compared character by character, so upper and lower
/// case differ.
/// </summary>
/// <remarks>
/// A string converts to a <see cref="PeerId"/> by itself. <c>default</c> names no peer: methods that would add it throw
/// an <see cref="ArgumentException"/>.
/// </remarks>
public readonly record struct PeerId
{
    /// <summary>The maximum length of a name, in characters.</summary>
    public const int MaxLength = 256;

    private readonly string? _value;

    // Stored, because a name is looked up more often than it is created. Never serialized, because hash codes differ
    // between processes.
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
        (_value, _hash) = (value, HashOf(value));
    }

    /// <summary>The text of the name; empty for <c>default</c>.</summary>
    public string Value => _value ?? "";

    /// <summary>Creates the name of a peer from a text, like the constructor.</summary>
    /// <param name="value">The text, 1 to 256 characters.</param>
    /// <exception cref="ArgumentException">The text is null, empty or too long.</exception>
    public static implicit operator PeerId(string value) => new(value);

    /// <inheritdoc/>
    public bool Equals(PeerId other) => string.Equals(_value, other._value, StringComparison.Ordinal);

    /// <inheritdoc/>
    public override int GetHashCode() => _hash != 0 || _value is null ? _hash : HashOf(_value);

    /// <summary>
    /// Returns the name in a form that is safe in a log, because a peer may have chosen it. A name that would break the
    /// line or change the text direction is quoted and escaped; any other is returned unchanged. <see cref="Value"/> is
    /// never escaped.
    /// </summary>
    public override string ToString() => Printable.Line(Value);

    private static int HashOf(string value) => value.GetHashCode(StringComparison.Ordinal);
}
