using System.Collections.Immutable;
using System.Runtime.CompilerServices;

namespace CretoAkka.Metrics;

/// <summary>
/// A counter for each member of an enumeration. Immutable. In the <c>default</c> value, all counters are zero.
/// </summary>
/// <typeparam name="TKind">An enumeration based on int, whose values start at 0 and have no gaps.</typeparam>
public readonly struct Counts<TKind> : IEquatable<Counts<TKind>>
    where TKind : struct, Enum
{
    private static readonly TKind[] Kinds = Enum.GetValues<TKind>();

    private readonly ImmutableArray<long> _counts;

    private Counts(ImmutableArray<long> counts) => _counts = counts;

    /// <summary>The counter of one kind.</summary>
    public long this[TKind kind] => _counts.IsDefault ? 0 : _counts[Index(kind)];

    /// <summary>The sum of all counters.</summary>
    public long Sum => _counts.IsDefault ? 0 : _counts.Sum();

    /// <summary>Returns a copy in which the counter of one kind is increased.</summary>
    /// <param name="kind">The kind to count.</param>
    /// <param name="times">How much to add.</param>
    public Counts<TKind> Plus(TKind kind, long times = 1)
    {
        var counts = _counts.IsDefault ? ImmutableArray.Create(new long[Kinds.Length]) : _counts;
        return new(counts.SetItem(Index(kind), counts[Index(kind)] + times));
    }

    /// <inheritdoc/>
    public bool Equals(Counts<TKind> other)
    {
        foreach (var kind in Kinds)
        {
            if (this[kind] != other[kind])
                return false;
        }
        return true;
    }

    /// <inheritdoc/>
    public override bool Equals(object? obj) => obj is Counts<TKind> other && Equals(other);

    /// <inheritdoc/>
    public override int GetHashCode() => Sum.GetHashCode();

    /// <summary>Whether all counters are equal.</summary>
    public static bool operator ==(Counts<TKind> left, Counts<TKind> right) => left.Equals(right);

    /// <summary>Whether any counter differs.</summary>
    public static bool operator !=(Counts<TKind> left, Counts<TKind> right) => !left.Equals(right);

    /// <inheritdoc/>
    public override string ToString()
    {
        var counts = this;
        return string.Join(
            ", ", Enum.GetValues<TKind>().Select(kind => FormattableString.Invariant($"{kind} {counts[kind]}")));
    }

    // BitCast avoids boxing, which matters because each metrics export reads every counter of every peer.
    private static int Index(TKind kind) => Unsafe.BitCast<TKind, int>(kind);
}
