using CretoAkka.Payloads;

// Not the folder's namespace: Akka's serialization-bindings name this type, also in the files of users.
namespace CretoAkka.Sessions;

/// <summary>
/// A message that another peer relays to its addressee. The fields prove nothing: the application must sign the
/// payload, so that the addressee can verify the author.
/// </summary>
/// <param name="Author">The node that asked for the message to be forwarded.</param>
/// <param name="Id">
/// A number that nobody can guess. It stays the same if the message is forwarded more than once.
/// </param>
/// <param name="Addressee">The node that the message is for.</param>
/// <param name="Payload">The message, serialized.</param>
internal sealed record RelayedMessage(string Author, ulong Id, string Addressee, Payload Payload);

/// <summary>
/// Remembers the latest messages that one peer has forwarded to this node, so that none is delivered twice. Not
/// thread-safe.
/// </summary>
/// <remarks>
/// Each forwarding peer has a log of its own, so that it cannot push the messages of others out with invented ones.
/// </remarks>
internal sealed class RelayLog
{
    /// <summary>The number of messages to remember.</summary>
    public const int Capacity = 1024;

    private readonly HashSet<(string Author, ulong Id)> _seen = [];
    private readonly Queue<(string Author, ulong Id)> _oldest = [];

    /// <summary>Adds a message; false if it was already there.</summary>
    public bool IsNew(RelayedMessage message)
    {
        var id = (message.Author, message.Id);
        if (!_seen.Add(id))
            return false;
        if (_oldest.Count == Capacity)
            _seen.Remove(_oldest.Dequeue());
        _oldest.Enqueue(id);
        return true;
    }
}
