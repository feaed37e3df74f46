using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Tests.Support.Virtual;

internal static class FalseAcknowledgements
{
    /// <summary>Adds messages that have not arrived to the report about the normal stream.</summary>
    public static Acknowledgement Exaggerate(this Acknowledgement ack, long by)
    {
        if (by == 0)
            return ack;
        var claimed = by + ack.Streams.Where(s => s.Class == MessageClass.Normal).Sum(s => s.Received);
        return ack with { Streams = [new(MessageClass.Normal, claimed, claimed, Deferral.None, [])] };
    }
}
