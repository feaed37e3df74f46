namespace CretoAkka.Wire;

/// <summary>Finds single Protobuf fields in place. Google.Protobuf would copy every <c>bytes</c> field.</summary>
internal static class ProtobufFields
{
    /// <summary>Finds the next field, and moves past it.</summary>
    /// <param name="message">The bytes of a message.</param>
    /// <param name="at">
    /// The offset at which the field starts. On success, it is advanced to the end of the field.
    /// </param>
    /// <param name="tag">The number of the field times 8, plus its wire type.</param>
    /// <param name="value">The position of the field's value in <paramref name="message"/>.</param>
    /// <returns>False if the field is truncated or invalid, or is a group (proto3 has no groups).</returns>
    public static bool TryRead(ReadOnlySpan<byte> message, ref int at, out uint tag, out Range value)
    {
        (tag, value) = (0, default);
        if (!TryReadNumber(message, ref at, out var number)
            || (uint)number >> 3 == 0
            || !TryReadLength(message, (int)number & 7, ref at, out var length)
            || length > message.Length - at)
            return false;
        (tag, value) = ((uint)number, at..(at + length));
        at += length;
        return true;
    }

    /// <summary>Reads a varint, and moves past it. Returns false if it is cut off or too long.</summary>
    public static bool TryReadNumber(ReadOnlySpan<byte> message, ref int at, out ulong number)
    {
        number = 0;
        for (var shift = 0; shift < 70 && at < message.Length; shift += 7)
        {
            var next = message[at++];
            number |= (ulong)(next & 0x7f) << shift;
            if (next < 0x80)
                return true;
        }
        return false;
    }

    private static bool TryReadLength(ReadOnlySpan<byte> message, int wireType, ref int at, out int length)
    {
        length = wireType switch { 1 => 8, 5 => 4, _ => 0 };
        switch (wireType)
        {
            case 0:
                var end = at;
                var isNumber = TryReadNumber(message, ref end, out _);
                length = end - at;
                return isNumber;
            case 2:
                var isLength = TryReadNumber(message, ref at, out var bytes) && bytes <= int.MaxValue;
                length = isLength ? (int)bytes : 0;
                return isLength;
            default:
                return wireType is 1 or 5;
        }
    }
}
