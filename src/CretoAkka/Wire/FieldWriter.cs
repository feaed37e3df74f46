using System.Buffers.Binary;
using System.Text;
using Google.Protobuf;
using static Google.Protobuf.WireFormat;

namespace CretoAkka.Wire;

/// <summary>
/// Writes the fields of a Protobuf message in place. As in generated code, a field that is 0 or empty is left out. The
/// default value has no buffer, and only measures.
/// </summary>
/// <param name="buffer">Gets the bytes. It must be large enough.</param>
internal ref struct FieldWriter(Span<byte> buffer)
{
    private readonly Span<byte> _buffer = buffer;

    /// <summary>Writes the fields of a value.</summary>
    public delegate void Fields<T>(ref FieldWriter writer, in T value);

    /// <summary>The number of bytes so far.</summary>
    public int Length { readonly get; private set; }

    public static int SizeOf<T>(in T value, Fields<T> fields)
    {
        var measure = default(FieldWriter);
        fields(ref measure, value);
        return measure.Length;
    }

    public void Number(int field, long value)
    {
        if (value == 0)
            return;
        Varint(MakeTag(field, WireType.Varint));
        Varint((ulong)value);
    }

    /// <summary>Writes a field of the type sint32.</summary>
    public void Signed(int field, int value) => Number(field, (uint)((value << 1) ^ (value >> 31)));

    public void Flag(int field, bool value) => Number(field, value ? 1 : 0);

    public void Fixed(int field, long value)
    {
        if (value == 0)
            return;
        Varint(MakeTag(field, WireType.Fixed64));
        if (Reserve(sizeof(long)) is { IsEmpty: false } bytes)
            BinaryPrimitives.WriteInt64LittleEndian(bytes, value);
    }

    public void Text(int field, string value)
    {
        if (value.Length > 0 && Reserve(field, Encoding.UTF8.GetByteCount(value)) is { IsEmpty: false } bytes)
            Encoding.UTF8.GetBytes(value, bytes);
    }

    public void Bytes(int field, ReadOnlySpan<byte> value)
    {
        if (!value.IsEmpty && Reserve(field, value.Length) is { IsEmpty: false } bytes)
            value.CopyTo(bytes);
    }

    /// <summary>Writes an embedded message, even if it is empty.</summary>
    public void Message<T>(int field, in T value, Fields<T> fields)
    {
        if (Reserve(field, SizeOf(value, fields)) is not { IsEmpty: false } bytes)
            return;
        var inner = new FieldWriter(bytes);
        fields(ref inner, value);
    }

    /// <summary>Begins a field of a known length, and returns the room for its value. Empty while measuring.</summary>
    public Span<byte> Reserve(int field, int length)
    {
        Varint(MakeTag(field, WireType.LengthDelimited));
        Varint((ulong)length);
        return Reserve(length);
    }

    private Span<byte> Reserve(int length)
    {
        Length += length;
        return _buffer.IsEmpty ? [] : _buffer.Slice(Length - length, length);
    }

    private void Varint(ulong value)
    {
        if (_buffer.IsEmpty)
        {
            Length += CodedOutputStream.ComputeUInt64Size(value);
            return;
        }
        for (; value >= 0x80; value >>= 7)
            _buffer[Length++] = (byte)(value | 0x80);
        _buffer[Length++] = (byte)value;
    }
}
