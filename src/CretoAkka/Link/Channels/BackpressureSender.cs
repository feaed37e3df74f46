using System.Collections.Concurrent;
using Akka.Actor;
using CretoAkka.Configuration;
using CretoAkka.Core;
using CretoAkka.Gates;
using CretoAkka.Payloads;
using CretoAkka.Peers;
using CretoAkka.References;
using CretoAkka.Sessions;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Channels;

/// <summary>
/// The caller's side of <c>SendAsync</c>. If the circuit's actor has granted credit, the message is sent at once.
/// Otherwise this class asks the actor for room in the queue, and enforces the timeout of the wait.
/// <see cref="WaitingSenders"/> is the actor's side. Thread-safe.
/// </summary>
internal sealed class BackpressureSender(NodeContext node, NodeClock clock)
{
    private static readonly MessageTraits DefaultReserved = new() { IsReserved = true };

    // All unanswered requests, so that Close can refuse them when the node stops. The circuit's actor cannot do that
    // for a request that is still in its mailbox when it stops.
    private readonly ConcurrentDictionary<SendRequest, bool> _open = [];
    private volatile bool _isClosed;

    /// <summary>Sends a message when its queue has room.</summary>
    /// <param name="message">The message.</param>
    /// <param name="gate">The gate of the message's peer. Null if the peer is unknown and cannot be added.</param>
    /// <param name="supervisor">The actor that refuses the message if <paramref name="gate"/> is null.</param>
    /// <param name="token">Cancels the wait for room in the queue.</param>
    public ValueTask SendAsync(Send message, CircuitGate? gate, IActorRef supervisor, CancellationToken token)
    {
        if (token.IsCancellationRequested)
            return ValueTask.FromCanceled(token);
        var circuit = gate?.Peer.Actor ?? supervisor;
        if (!node.Traits.TryGet(message.Payload, message.Traits, out var traits, out var flaw))
        {
            circuit.Tell(message, ActorRefs.NoSender); // The actor counts and logs the refusal.
            return ValueTask.FromException(new MessageRefusedException(message.Peer, flaw));
        }
        message = message with
        {
            Traits = ReferenceEquals(traits, MessageTraits.Default)
                ? DefaultReserved
                : traits with { IsReserved = true },
            SerializeOnce = new SerializeOnce(node.Codec, message.Payload) { IsSnapshot = true },
        };
        var credit = gate?.Peer.EnsureCredit();
        return credit is { IsGranted: true } && TryUseCredit(message, credit, gate!)
            ? ValueTask.CompletedTask
            : new(AskForRoomAsync(message, gate, circuit, token));
    }

    /// <summary>Refuses all waiting and future <c>SendAsync</c> calls, because the node has stopped.</summary>
    public void Close()
    {
        _isClosed = true;
        foreach (var request in _open.Keys)
            request.Refuse(DropReporter.Stopped);
    }

    // Credit is not used for a message that the actor might refuse or redirect to another peer. The caller of such a
    // message must wait for the actor's decision.
    private static bool TryUseCredit(Send message, SendCredit credit, CircuitGate gate) =>
        message.Traits is { Substitutable: false } traits
        && (traits.Expiry is null || traits.Expiry > TimeSpan.Zero)
        && message.SerializeOnce!.TryWrite(isPlain: false, out var written, out _)
        && !gate.IsRetired
        && credit.TryTell(
            gate.Peer.Actor, message, traits.Class,
            written!.Bytes + RouteEnvelope.SizeFor(message.Route) + QueueSizes.MessageOverhead,
            gate.Circuit.Generation);

    // Returns the request's own task. That of an async method would end later, on a pool thread, for which a virtual
    // clock does not wait.
    private Task AskForRoomAsync(Send message, CircuitGate? gate, IActorRef circuit, CancellationToken token)
    {
        var (peer, traits, credit) = (message.Peer, message.Traits!, gate?.Peer.Credit);
        credit?.BeginRequest(traits.Class);
        var request = new SendRequest(peer, () => credit?.EndRequest(traits.Class));
        _open[request] = true;
        var cancellation = token.Register(() => request.Cancel(token));
        var timer = StartTimer(request, peer, traits, credit);
        request.Task.ConfigureAwait(false).GetAwaiter().OnCompleted(() =>
        {
            timer.Dispose();
            cancellation.Dispose();
            _open.TryRemove(request, out _);
        });
        if (_isClosed)
            request.Refuse(DropReporter.Stopped);
        else if (gate is not { IsRetired: true })
            circuit.Tell(message with { Request = request }, ActorRefs.NoSender);
        // Checked after the Tell: a request that is ahead of the removal in the mailbox is answered by the actor.
        if (gate is { IsRetired: true })
            request.Refuse(DropReporter.WasRemoved(peer));
        return request.Task;
    }

    // The wait ends with the message's expiry, or when the peer has acknowledged nothing of its class for
    // max-queue-time.
    private ITimer StartTimer(SendRequest request, PeerId peer, MessageTraits traits, SendCredit? credit)
    {
        var (began, maxWait) = (clock.Now, node.Settings.Fallback.MaxQueueTime);
        var expiresAt = traits.Expiry > TimeSpan.Zero
            ? NodeClock.SaturatingAdd(began, traits.Expiry.Value)
            : TimeSpan.MaxValue;
        ITimer? timer = null;
        timer = clock.Provider.CreateTimer(_ => Check(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        CheckIn(Times.Min(expiresAt - began, maxWait));
        return timer;

        // A timer takes at most 49 days.
        void CheckIn(TimeSpan delay) => timer!.Change(Times.Min(delay, TimeSpan.FromDays(1)), Timeout.InfiniteTimeSpan);

        void Check()
        {
            var movedAt = Times.Max(began, credit?.AcknowledgedAt(traits.Class) ?? began);
            var left = Times.Min(expiresAt, NodeClock.SaturatingAdd(movedAt, maxWait)) - clock.Now;
            if (left > TimeSpan.Zero)
                CheckIn(left);
            else
                request.Fail(new TimeoutException(DropReporter.NoRoom(peer)));
        }
    }
}
