using CretoAkka.Core.Queues;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Sending;

namespace CretoAkka.Simulation.Nodes;

/// <summary>
/// Translates the <see cref="SendingLabels"/> of one replica's messages into the traits that circuits take. The
/// simulator and the replica host share it, so that both queue a message alike. Not thread-safe.
/// </summary>
internal sealed class FrameTraits
{
    private readonly SendingLabels _labels = new();

    public MessageTraits Of(ProtocolMessage message)
    {
        var label = _labels.Of(message);
        return new()
        {
            Class = label.Urgency switch
            {
                Urgency.Critical => MessageClass.Critical,
                Urgency.Bulk => MessageClass.Bulk,
                _ => MessageClass.Normal,
            },
            SupersedeKey = label.Key,
            Version = label.Version,
            Lane = label.Lane,
            Instance = label.Instance,
            Substitutable = label.Substitutable,
        };
    }
}
