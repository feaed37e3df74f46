using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Serialization;
using Google.Protobuf;

namespace CretoAkka.Benchmarks.Remote;

/// <summary>Serializes a <see cref="Proposal"/> with Protobuf. Both sides of a comparison can use it.</summary>
internal sealed class ProposalSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    public const int Number = 90_001;
    public const string ProposalManifest = "P";

    public override int Identifier => Number;

    public override string Manifest(object o) => ProposalManifest;

    public override byte[] ToBinary(object obj)
    {
        var (view, number, sender, lane, data) = (Proposal)obj;
        return new ProposalWire
        {
            View = view,
            Number = number,
            Sender = sender,
            Lane = lane,
            Data = UnsafeByteOperations.UnsafeWrap(data),
        }.ToByteArray();
    }

    public override object FromBinary(byte[] bytes, string manifest)
    {
        if (manifest != ProposalManifest)
            throw new SerializationException($"'{manifest}' is not a benchmark message; expected {ProposalManifest}.");
        var wire = ProposalWire.Parser.ParseFrom(bytes);
        return new Proposal(wire.View, wire.Number, wire.Sender, wire.Lane, wire.Data.ToByteArray());
    }
}
