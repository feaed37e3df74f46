using CretoAkka.Pbft.Durability;
using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Signing;

namespace CretoAkka.Pbft.Replication;

/// <summary>Collects the outputs of one step of a replica, and limits how often each peer gets an answer.</summary>
internal sealed class Outbox(ISigner signer, int replicas, int maxAnswers)
{
    private readonly int[] _answers = new int[replicas];
    private List<ReplicaOutput> _outputs = [];

    // Returns a new list, which gets all outputs until the next step begins.
    public IReadOnlyList<ReplicaOutput> BeginStep() => _outputs = [];

    // Gives each peer its allowance of answers again.
    public void BeginInterval() => Array.Clear(_answers);

    public SignedMessage Sign(ProtocolMessage message) => SignedMessage.Sign(message, signer);

    public void Emit(ReplicaOutput output) => _outputs.Add(output);

    public void Persist(DurableRecord record) => Emit(new ReplicaOutput.Persist(record));

    public void Broadcast(SignedMessage message) => Emit(new ReplicaOutput.Broadcast(message));

    public void SendTo(string replica, SignedMessage message) =>
        Emit(new ReplicaOutput.SendTo(replica, message));

    public void Reject(SignedMessage signed, RejectReason reason, bool authenticated = false) =>
        Emit(new ReplicaOutput.Rejected(signed.Signer, reason, authenticated) { Message = signed });

    public void RejectEquivocation(SignedMessage signed, SignedMessage earlier) =>
        Emit(new ReplicaOutput.Rejected(signed.Signer, RejectReason.Equivocation, Authenticated: true)
        {
            Message = signed,
            Conflicting = earlier,
        });

    public bool MayAnswer(SignedMessage signed, int peer)
    {
        if (_answers[peer]++ < maxAnswers)
            return true;
        Reject(signed, RejectReason.Throttled, authenticated: true);
        return false;
    }
}

/// <summary>
/// Limits the size of one answer. The first message always fits; otherwise a large message could never be sent.
/// </summary>
/// <param name="settings">The bounds.</param>
/// <param name="leastBytes">The minimum byte budget, which applies even if the settings allow less.</param>
internal sealed class AnswerBudget(ReplicaSettings settings, int leastBytes = 0)
{
    private int _messages;
    private int _bytes;

    public bool TryTake(SignedMessage message)
    {
        _messages++;
        _bytes += message.Encoded.Length;
        return _messages == 1
            || (_messages <= settings.MaxAnswer && _bytes <= Math.Max(settings.MaxAnswerBytes, leastBytes));
    }
}
