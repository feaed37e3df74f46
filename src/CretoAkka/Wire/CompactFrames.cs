using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Wire;

/// <summary>
/// What both ends of a direct stream remember of its frames, so that a compact frame need not repeat it. Each full
/// frame begins this context anew. Not thread-safe.
/// </summary>
/// <remarks>
/// <para>
/// A compact frame (wire version 7) has the sender, the session and the target of the last full frame. It has whole
/// messages with consecutive numbers, and neither a marker nor an authentication code. If it has an acknowledgement,
/// that differs from the full frame's only in the numbers that were received.
/// </para>
/// <para>Its bytes follow the manifest "C" of a <see cref="BareFrame"/>. All numbers are little-endian:</para>
/// <list type="number">
/// <item>The class (1 byte), the <see cref="Flags"/> (1), and the number of messages (2).</item>
/// <item><c>After</c>, and <c>Lowest</c> for each class (8 bytes each).</item>
/// <item>With an acknowledgement, the number that was received in each class (8 bytes each), or 0.</item>
/// <item>
/// For each message, its length (4) and the slot of its type (1). The slot <see cref="NewType"/> is followed by the
/// serializer (4), the length of the manifest (1), and the manifest in UTF-8. New types fill the slots in turn.
/// Then come the bytes of the message.
/// </item>
/// </list>
/// </remarks>
internal abstract class CompactFrames
{
    public const byte Manifest = (byte)'C';

    protected const byte NewType = 0xFF;
    protected const int Classes = 3;
    protected const int HeaderBytes = 4 + ((1 + Classes) * sizeof(long));
    protected const int AckBytes = Classes * sizeof(long);
    protected const int MessageBytes = sizeof(int) + 1;

    // A peer can open many streams, so each remembers little.
    private const int MaxNameCharacters = 1024;

    private int _nextSlot;

    [Flags]
    protected enum Flags
    {
        None = 0,
        IsFollowed = 1,
        IsUrgent = 2,
        HasAck = 4,
    }

    /// <summary>The last full frame, without its messages. Null if no compact frame may follow it.</summary>
    protected Frame? Full { get; private set; }

    /// <summary>The acknowledgement of that frame. Null if no compact frame may have one.</summary>
    protected Acknowledged? FullAck { get; private set; }

    protected (int Serializer, string? Manifest)[] Types { get; } = new (int, string?)[8];

    /// <summary>
    /// Records a full frame. Null forgets the earlier frames, because the other end may not have them.
    /// </summary>
    public void OnFull(Frame? frame)
    {
        Full = frame is { Key: null } && frame.From.Length + frame.Target.Length <= MaxNameCharacters
            ? frame with { Payloads = [], Ack = null }
            : null;
        FullAck = frame?.Ack is Acknowledged { Key: null, Acknowledgement.IsPlain: true } ack && ack.From == Full?.From
            ? ack with { Acknowledgement = ack.Acknowledgement with { Streams = default } }
            : null;
        Array.Clear(Types);
        _nextSlot = 0;
    }

    protected void AddType(int serializer, string manifest)
    {
        Types[_nextSlot] = (serializer, manifest);
        _nextSlot = (_nextSlot + 1) % Types.Length;
    }
}
