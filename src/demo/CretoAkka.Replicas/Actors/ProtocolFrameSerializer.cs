using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Serialization;

namespace CretoAkka.Replicas.Actors;

/// <summary>
/// Passes the bytes of a signed message to the transport unchanged, for both frames and calls. The reply to a call has
/// an empty payload. The manifest contains the version.
/// </summary>
internal sealed class ProtocolFrameSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    private const string FrameManifest = "1";
    private const string CallManifest = "call-1";
    private const string TakenManifest = "taken-1";

    /// <inheritdoc/>
    public override int Identifier => 4711;

    /// <inheritdoc/>
    public override string Manifest(object o) => o switch
    {
        ProtocolFrame => FrameManifest,
        RequestCall => CallManifest,
        RequestTaken => TakenManifest,
        _ => throw Unknown(o.GetType().Name),
    };

    /// <inheritdoc/>
    public override byte[] ToBinary(object obj) => obj switch
    {
        ProtocolFrame frame => frame.Bytes,
        RequestCall call => call.Bytes,
        RequestTaken => [],
        _ => throw Unknown(obj.GetType().Name),
    };

    /// <inheritdoc/>
    public override object FromBinary(byte[] bytes, string manifest) => manifest switch
    {
        FrameManifest => new ProtocolFrame(bytes),
        CallManifest => new RequestCall(bytes),
        TakenManifest => RequestTaken.Instance,
        _ => throw Unknown(manifest),
    };

    private static SerializationException Unknown(string what) => new($"not a frame of the consensus protocol: {what}");
}

/// <summary>One signed consensus message in its wire format, without an envelope.</summary>
/// <param name="Bytes">The signed message. Must not be modified.</param>
internal sealed record ProtocolFrame(byte[] Bytes);

/// <summary>A client request sent as a call. The recipient replies with <see cref="RequestTaken"/>.</summary>
/// <param name="Bytes">The signed message. Must not be modified.</param>
internal sealed record RequestCall(byte[] Bytes);

/// <summary>Acknowledges receipt of a call. The client gets the result separately, in PBFT replies.</summary>
internal sealed record RequestTaken
{
    public static readonly RequestTaken Instance = new();
}
