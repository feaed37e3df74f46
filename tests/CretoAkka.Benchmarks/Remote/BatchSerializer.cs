using System.Buffers.Binary;
using Akka.Actor;
using Akka.Serialization;

namespace CretoAkka.Benchmarks.Remote;

/// <summary>Serializes a <see cref="Batch"/> as length-prefixed messages. Each side copies the bytes once.</summary>
internal sealed class BatchSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    public override int Identifier => 90_002;

    public override string Manifest(object o) => "B";

    public override byte[] ToBinary(object obj)
    {
        var messages = ((Batch)obj).Messages;
        var bytes = new byte[messages.Sum(message => message.Length + sizeof(int))];
        var rest = bytes.AsSpan();
        foreach (var message in messages)
        {
            BinaryPrimitives.WriteInt32LittleEndian(rest, message.Length);
            message.CopyTo(rest[sizeof(int)..]);
            rest = rest[(sizeof(int) + message.Length)..];
        }
        return bytes;
    }

    public override object FromBinary(byte[] bytes, string manifest)
    {
        List<byte[]> messages = [];
        for (var rest = bytes.AsSpan(); rest.Length > 0;)
        {
            var end = sizeof(int) + BinaryPrimitives.ReadInt32LittleEndian(rest);
            messages.Add(rest[sizeof(int)..end].ToArray());
            rest = rest[end..];
        }
        return new Batch(messages);
    }
}
