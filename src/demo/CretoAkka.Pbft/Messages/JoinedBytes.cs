namespace CretoAkka.Pbft.Messages;

/// <summary>Bytes in several segments, of which none is empty. Immutable.</summary>
internal sealed class JoinedBytes
{
    private readonly int[] _starts;

    public JoinedBytes(ReadOnlyMemory<byte>[] segments)
    {
        (Segments, _starts) = (segments, new int[segments.Length]);
        for (var i = 0; i < segments.Length; i++)
            (_starts[i], Length) = (Length, checked(Length + segments[i].Length));
    }

    public ReadOnlyMemory<byte>[] Segments { get; }

    public int Length { get; }

    public void CopyTo(int at, Span<byte> target)
    {
        var found = Array.BinarySearch(_starts, at);
        for (var i = found < 0 ? ~found - 1 : found; !target.IsEmpty; i++)
        {
            var rest = Segments[i].Span[Math.Max(0, at - _starts[i])..];
            var length = Math.Min(rest.Length, target.Length);
            rest[..length].CopyTo(target);
            target = target[length..];
        }
    }

    public byte[] ToArray()
    {
        var all = new byte[Length];
        CopyTo(0, all);
        return all;
    }
}
