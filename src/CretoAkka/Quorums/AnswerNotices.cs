namespace CretoAkka.Quorums;

/// <summary>Calls the <c>OnAnswer</c> of one call on the thread pool. Thread-safe.</summary>
internal sealed class AnswerNotices(QuorumAsks node, Action<PeerId, object?> onAnswer)
{
    public void Send(PeerId member, object? reply) => node.Schedule(() =>
    {
        try
        {
            onAnswer(member, reply);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            node.Errors.Report("OnAnswer", member, e);
        }
    });
}
