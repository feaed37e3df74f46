using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Runtime.InteropServices;
using System.Runtime.Serialization;
using System.Text;
using System.Text.Unicode;
using static Google.Protobuf.WireFormat;

namespace CretoAkka.Wire;

/// <summary>Reads the fields of a Protobuf message in place, one after the other.</summary>
/// <remarks>
/// As in generated code, a field of an unexpected wire type is unknown. So the field's number is offered by the
/// property of its type, and the other two are 0.
/// </remarks>
/// <param name="message">The bytes, which may come from an attacker.</param>
internal ref struct FieldReader(ReadOnlySpan<byte> message)
{
    private readonly ReadOnlySpan<byte> _message = message;
    private int _at;
    private uint _tag;
    private Range _value;

    /// <summary>The number of the current field if it is a varint, otherwise 0.</summary>
    public readonly int NumberField => FieldIf(WireType.Varint);

    /// <summary>The number of the current field if it has 64 bits, otherwise 0.</summary>
    public readonly int FixedField => FieldIf(WireType.Fixed64);

    /// <summary>The number of the current field if it is text, bytes or a message, otherwise 0.</summary>
    public readonly int BytesField => FieldIf(WireType.LengthDelimited);

    /// <summary>The position of the current field's value in the message.</summary>
    public readonly Range Range => _value;

    public readonly ReadOnlySpan<byte> Bytes => _message[_value];

    public readonly long Fixed => BinaryPrimitives.ReadInt64LittleEndian(Bytes);

    public readonly long Number
    {
        get
        {
            var at = 0;
            ProtobufFields.TryReadNumber(Bytes, ref at, out var number);
            return (long)number;
        }
    }

    /// <summary>The value of a field of the type sint32.</summary>
    public readonly int Signed => (uint)Number is var zigzag ? (int)(zigzag >> 1) ^ -(int)(zigzag & 1) : 0;

    /// <summary>Returns the last value of a varint field of a message, or a fallback if it has none.</summary>
    public static long Find(ReadOnlySpan<byte> message, int number, long fallback = 0)
    {
        for (var field = new FieldReader(message); field.MoveNext();)
            fallback = field.NumberField == number ? field.Number : fallback;
        return fallback;
    }

    /// <summary>Returns how often a message has a field of text, bytes or a message.</summary>
    public static int Count(ReadOnlySpan<byte> message, int number)
    {
        var count = 0;
        for (var field = new FieldReader(message); field.MoveNext();)
            count += field.BytesField == number ? 1 : 0;
        return count;
    }

    /// <summary>Reads the messages of a repeated field.</summary>
    public static ImmutableArray<T> ReadAll<T>(ReadOnlySpan<byte> message, int number, Func<ReadOnlySpan<byte>, T> read)
    {
        if (Count(message, number) is not (> 0 and var count))
            return [];
        var (all, next) = (new T[count], 0);
        for (var field = new FieldReader(message); field.MoveNext();)
        {
            if (field.BytesField == number)
                all[next++] = read(field.Bytes);
        }
        return ImmutableCollectionsMarshal.AsImmutableArray(all);
    }

    /// <summary>Moves to the next field. Returns false at the end of the message.</summary>
    /// <exception cref="SerializationException">The field is cut off or invalid.</exception>
    public bool MoveNext() => _at < _message.Length
        && (ProtobufFields.TryRead(_message, ref _at, out _tag, out _value) ? true : throw Invalid());

    /// <summary>Returns the current field as text. That is <paramref name="likely"/> itself if it matches.</summary>
    /// <exception cref="SerializationException">The text is not UTF-8.</exception>
    public readonly string Text(string likely = "") => Ascii.Equals(Bytes, likely) ? likely
        : Utf8.IsValid(Bytes) ? Encoding.UTF8.GetString(Bytes)
        : throw Invalid();

    private static SerializationException Invalid() =>
        new("A message of a session cannot be read: a field is cut off or invalid.");

    private readonly int FieldIf(WireType type) => GetTagWireType(_tag) == type ? GetTagFieldNumber(_tag) : 0;
}
