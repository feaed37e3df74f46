using CretoAkka.Core.Links.Inbound;
using CretoAkka.Core.Queues;
using CretoAkka.Simulation.Engine;

namespace CretoAkka.Simulation.Links;

/// <summary>The replica that gets the messages of one session. It always exists, and handles a message at once.</summary>
internal sealed class ParcelTarget(ILinkHost host, int peer, ulong nonce) : IInboundTarget<ParcelPart, Parcel>
{
    public bool IsFull => false;

    public bool RecheckRoom() => false;

    public Intake IntakeOf(MessageClass of) => Intake.All;

    public ReplyKind ReplyKindOf(in ParcelPart first) => ReplyKind.None;

    public bool AcceptsSize(in ParcelPart first, int total) => true;

    public bool WaitsForMemory(in ParcelPart first, MessageClass of, TimeSpan timeout) => true;

    public void ReportMissing(TimeSpan since, TimeSpan until) =>
        ViolationException.Unless(false, "queues", $"a message has waited for a replica since {since}");

    // Only replicas lie here, and their links do not. So this is a fault of the link.
    public void ReportMisfit(in ParcelPart first) =>
        ViolationException.Unless(false, "queues", $"the chunks do not fit together: {first.Parcel.Message}");

    public bool TryRead(in ParcelPart whole, MessageClass of, TimeSpan timeout, out Parcel message)
    {
        message = whole.Parcel;
        ViolationException.Unless(whole.Bytes == message.Bytes, "queues", $"the size has changed: {message.Message}");
        return true;
    }

    public Dispatched Dispatch(in Parcel message, MessageClass of, long? delivery)
    {
        ViolationException.Unless(
            message.DeliveredIn != nonce, "failure-detection", $"a session delivered a message twice: {message.Message}");
        message.DeliveredIn = nonce;
        host.Deliver(peer, message);
        return Dispatched.ToTarget;
    }
}

/// <summary>A message in a frame, or a chunk of it. Only a chunk has data, and that is all zeros.</summary>
internal readonly record struct ParcelPart(long Number, Parcel Parcel, int Bytes) : IFramePart<ParcelPart>
{
    public ReadOnlyMemory<byte> Data { get; init; }

    public ParcelPart WithData(ReadOnlyMemory<byte> data) => this with { Bytes = data.Length, Data = data };
}
