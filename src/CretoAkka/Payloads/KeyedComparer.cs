using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace CretoAkka.Payloads;

/// <summary>
/// Compares simple values as usual, but hashes them with a random key, so that a peer cannot make them collide.
/// </summary>
/// <remarks>
/// It uses the keyed hash that .NET has for strings. <see cref="HashCode"/> would not do: it starts from the value's
/// own hash code, and its algorithm has collisions that work with every seed.
/// </remarks>
internal sealed class KeyedComparer<T> : IEqualityComparer<T>
{
    /// <summary>The comparer.</summary>
    public static readonly KeyedComparer<T> Instance = new();

    public bool Equals(T? x, T? y) => EqualityComparer<T>.Default.Equals(x, y);

    // Equal values can have different bits, such as 1.0 and 1.00, or one instant in two time zones.
    public int GetHashCode(T obj) => obj switch
    {
        string or PeerId => obj.GetHashCode(),
        DateTime time => HashBits(time.Ticks),
        DateTimeOffset time => HashBits(time.UtcTicks),
        Half number => Hash((double)number),
        float number => Hash(number),
        double number => Hash(number),
        decimal number => Hash(number),
        BigInteger number => HashBytes(number.ToByteArray()),
        _ => HashBits(obj),
    };

    private static int Hash(double number) => HashBits(number == 0 || double.IsNaN(number) ? 0 : number);

    private static int Hash(decimal number)
    {
        while (number.Scale > 0 && decimal.Round(number, number.Scale - 1) is var shorter && shorter == number)
            number = shorter;
        return HashBits(number == 0 ? 0 : number);
    }

    private static int HashBits<TValue>(TValue value) =>
        HashBytes(MemoryMarshal.CreateReadOnlySpan(ref Unsafe.As<TValue, byte>(ref value), Unsafe.SizeOf<TValue>()));

    // The cast leaves out the last byte of an odd number of bytes.
    private static int HashBytes(ReadOnlySpan<byte> bytes) =>
        string.GetHashCode(MemoryMarshal.Cast<byte, char>(bytes), StringComparison.Ordinal) + bytes[^1];
}
