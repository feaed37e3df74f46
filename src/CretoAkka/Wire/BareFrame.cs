using System.Runtime.Serialization;
using System.Text;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Wire;

/// <summary>
/// A message of a session without Akka's envelope: the length of the manifest (one byte), the manifest in ASCII, and
/// the message as <see cref="CretoSerializer"/> writes it.
/// </summary>
internal readonly struct BareFrame
{
    private readonly string _manifest;
    private readonly object _content; // A frame is written in place, and any other message is copied from its bytes.

    public BareFrame(ISessionMessage message)
    {
        _manifest = CretoSerializer.Shared.Manifest(message);
        _content = message as Frame ?? (object)CretoSerializer.Shared.ToBinary(message);
        Length = 1 + _manifest.Length
            + (_content is Frame frame ? CretoSerializer.SizeOf(frame) : ((byte[])_content).Length);
    }

    public int Length { get; }

    /// <summary>Returns the manifest of a frame, and the position at which its message begins.</summary>
    /// <exception cref="SerializationException">The frame is too short.</exception>
    public static (string Manifest, int Start) HeaderOf(ReadOnlySpan<byte> frame) =>
        frame is [var length, .. var rest] && length <= rest.Length
            ? (Encoding.ASCII.GetString(rest[..length]), 1 + length)
            : throw new SerializationException("it is damaged, or not a frame of a session");

    /// <summary>Fills a buffer of exactly <see cref="Length"/> bytes.</summary>
    public void WriteTo(Span<byte> bytes)
    {
        bytes[0] = (byte)_manifest.Length;
        var body = bytes[(1 + Encoding.ASCII.GetBytes(_manifest, bytes[1..]))..];
        if (_content is Frame frame)
            CretoSerializer.Write(frame, body);
        else
            ((byte[])_content).CopyTo(body);
    }
}
