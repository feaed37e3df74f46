using System.Globalization;
using Akka.Actor;
using CretoAkka.Pbft.Clients;
using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Signing;
using CretoAkka.Pbft.Store;
using CretoAkka.Replicas.Actors;
using CretoAkka.Replicas.Signing;

namespace CretoAkka.Benchmarks.Throughput;

/// <summary>
/// Simulates clients. Each client signs a request, waits for f + 1 matching signed replies, and sends its next request.
/// </summary>
internal sealed class Clients : ReceiveActor
{
    private const int ValueBytes = 64;

    private readonly IActorRef _primary;
    private readonly ReplyCollector _replies;
    private readonly Dictionary<string, (ISigner Signer, long Timestamp)> _clients = [];
    private readonly byte[] _value = new byte[ValueBytes];

    public Clients(Signatures keys, ReplicaGroup group, IActorRef primary, int count, AwaitableCounter completed)
    {
        _primary = primary;
        _replies = new(group, keys, count * 2);
        foreach (var name in NamesOf(count))
            _clients[name] = (keys.SignerOf(name), 0);
        Receive<Begin>(_ =>
        {
            foreach (var name in NamesOf(count))
                Ask(name);
        });
        Receive<ProtocolFrame>(frame =>
        {
            if (!SignedMessage.TryDecode(frame.Bytes, out var message, out _)
                || _replies.Offer(message).Use != ReplyUse.Completed)
                return;
            completed.Add();
            Ask(((Reply)message.Message).Client);
        });
    }

    /// <summary>
    /// Returns the names of the clients. They belong to no replica, so replies go to them through
    /// <see cref="LocalLinks"/>.
    /// </summary>
    public static IEnumerable<string> NamesOf(int count) => Enumerable.Range(0, count)
        .Select(number => string.Create(CultureInfo.InvariantCulture, $"{ClientNames.Outside}/{number}"));

    private void Ask(string name)
    {
        var (signer, timestamp) = _clients[name];
        _clients[name] = (signer, ++timestamp);
        _replies.TryAwait(name, timestamp);
        var request = new Request(name, timestamp, new KeyValueOperation.Put(name, Bytes.Of(_value)).Encode());
        _primary.Tell(new ProtocolFrame(SignedMessage.Sign(request, signer).Encoded.Span.ToArray()));
    }

    /// <summary>Makes every client send its first request.</summary>
    internal sealed record Begin;
}
