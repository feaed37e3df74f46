using System.Collections;
using System.Globalization;
using System.Numerics;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace CretoAkka.Payloads;

/// <summary>
/// Compares the keys of a collection as usual, but hashes them with a random key, so that a peer cannot make them
/// collide.
/// </summary>
/// <remarks>
/// It uses the keyed hash that .NET has for strings. <see cref="HashCode"/> would not do: it starts from the value's
/// own hash code, and its algorithm has collisions that work with every seed.
/// </remarks>
internal sealed class KeyedComparer<T> : EqualityComparer<T>
{
    /// <summary>The comparer.</summary>
    public static readonly KeyedComparer<T> Instance = new();

    // The fields of a record or a tuple. Null for a simple value.
    private readonly (FieldInfo Field, IEqualityComparer Comparer)[]? _fields = MemberTypes.IsSimple(typeof(T))
        ? null
        : [.. StateFields.AllOf(typeof(T)).Select(field => (field, ComparerOf(field.FieldType)))];

    public override bool Equals(T? x, T? y) => EqualityComparer<T>.Default.Equals(x, y);

    // Equal values can have different bits, such as 1.0 and 1.00, or one instant in two time zones.
    public override int GetHashCode(T obj) => obj switch
    {
        null => 0,
        _ when _fields is not null => _fields.Aggregate(
            0, (hash, one) => HashBits((hash, one.Field.GetValue(obj) is { } x ? one.Comparer.GetHashCode(x) : 0))),
        string or PeerId => obj.GetHashCode(),
        DateTime time => HashBits(time.Ticks),
        DateTimeOffset time => HashBits(time.UtcTicks),
        Half number => Hash((double)number),
        BFloat16 number => Hash((double)number),
        float number => Hash(number),
        double number => Hash(number),
        decimal number => Hash(number),
        Decimal32 number => HashDigits(number),
        Decimal64 number => HashDigits(number),
        Decimal128 number => HashDigits(number),
        BigInteger number => HashBytes(number.ToByteArray()),
        _ => HashBits(obj),
    };

    private static IEqualityComparer ComparerOf(Type type) => (IEqualityComparer)Activator.CreateInstance(
        typeof(KeyedComparer<>).MakeGenericType(Nullable.GetUnderlyingType(type) ?? type))!;

    private static int Hash(double number) => HashBits(number == 0 || double.IsNaN(number) ? 0 : number);

    private static int Hash(decimal number)
    {
        while (number.Scale > 0 && decimal.Round(number, number.Scale - 1) is var shorter && shorter == number)
            number = shorter;
        return HashBits(number == 0 ? 0 : number);
    }

    // A conversion to double would give many numbers one hash. No such type has more than 34 digits.
    private static int HashDigits<TNumber>(TNumber number)
        where TNumber : INumberBase<TNumber> => TNumber.IsZero(number)
            ? 0
            : number.ToString("E33", CultureInfo.InvariantCulture).GetHashCode(StringComparison.Ordinal);

    private static int HashBits<TValue>(TValue value) =>
        HashBytes(MemoryMarshal.CreateReadOnlySpan(ref Unsafe.As<TValue, byte>(ref value), Unsafe.SizeOf<TValue>()));

    // The cast leaves out the last byte of an odd number of bytes.
    private static int HashBytes(ReadOnlySpan<byte> bytes) =>
        string.GetHashCode(MemoryMarshal.Cast<byte, char>(bytes), StringComparison.Ordinal) + bytes[^1];
}
