using Akka.Actor;
using Akka.Event;
using CretoAkka.Circuits;
using CretoAkka.Pbft.Durability;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Replication;
using CretoAkka.Pbft.Sending;
using CretoAkka.Quorums;
using CretoAkka.Replicas.Signing;
using CretoAkka.Simulation.Nodes;
using static CretoAkka.Replicas.Actors.ReplicaProtocol;

namespace CretoAkka.Replicas.Actors;

/// <summary>
/// The shell around one replica of the protocol: bytes and time go in, what it wants is carried out in order, and what
/// it votes is on its disk, if it has one, before it leaves. Every message to another replica leaves through
/// <see cref="IPeerLinks"/>; a message to ourselves stays here.
/// </summary>
internal sealed class ReplicaActor : ReceiveActor, IWithTimers
{
    /// <summary>How often the replica hears of time.</summary>
    public static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(50);

    private readonly ReplicaLife _life;
    private readonly Replica _replica;
    private readonly OutputQueue _outputs;
    private readonly IPeerLinks _links;
    private readonly Ledger _ledger;
    private readonly IActorRef _gateway;
    private readonly ReplyDesk _desk;
    private readonly TimeProvider _time;
    private readonly long _origin;
    private readonly FrameTraits _traits = new();
    private readonly HashSet<(string Peer, string Reason)> _refused = [];

    // The last view whose primary the links know.
    private long? _namedView;

    // Who has proven to have sent what is being handled.
    private string? _sender;

    /// <summary>Takes over a replica that begins; nobody else may use it.</summary>
    public ReplicaActor(
        ReplicaLife life, IPeerLinks links, Ledger ledger, IActorRef gateway, ReplyDesk desk, TimeProvider time)
    {
        (_life, _replica, _links, _ledger) = (life, life.Replica, links, ledger);
        (_gateway, _desk, _time) = (gateway, desk, time);
        _outputs = new(life.Disk is not null, CarryOut);
        _origin = time.GetTimestamp();
        Receive<ProtocolFrame>(OnFrame);
        Receive<Submit>(OnSubmit);
        Receive<RequestCall>(OnCall);
        Receive<Called>(OnCalled);
        Receive<GetStatus>(_ => Sender.Tell(Status()));
        Receive<GetProgress>(_ => Sender.Tell(
            new ReplicaProgress(_replica.Mode, _replica.Executed, _replica.ExecutedElsewhere)));
        Receive<CircuitProtocol.PeerRecovered>(e => Step(new ReplicaInput.PeerRecovered(e.Peer.Value)));
        Receive<QuorumProtocol.PrimarySuspected>(e => Step(new ReplicaInput.PrimarySuspected(e.View, true)));
        Receive<QuorumProtocol.PrimarySuspicionEnded>(e => Step(new ReplicaInput.PrimarySuspected(e.View, false)));
        Receive<CircuitProtocol.MessageRefused>(OnRefused);
        Receive<Tick>(_ => Step(ReplicaInput.Tick.Instance));
        Receive<Written>(written => written.Life == life, _ => Write(_outputs.Written()));
        Receive<NotWritten>(failed => failed.Life == life, OnNotWritten);
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>How to make the actor.</summary>
    /// <remarks>The replica goes in as a function: an actor that failed must not be restarted over a state half
    /// changed.</remarks>
    public static Props Props(
        Func<ReplicaLife> life, IPeerLinks links, Ledger ledger, IActorRef gateway, ReplyDesk desk, TimeProvider time)
        => Akka.Actor.Props.Create(() => new ReplicaActor(life(), links, ledger, gateway, desk, time));

    /// <inheritdoc/>
    protected override void PreStart()
    {
        _ledger.Started(_replica.Id);
        Timers.StartPeriodicTimer(nameof(Tick), Tick.Instance, TickInterval);
        Context.System.EventStream.Subscribe(Self, typeof(CircuitProtocol.PeerRecovered));
        Context.System.EventStream.Subscribe(Self, typeof(CircuitProtocol.MessageRefused));
        Context.System.EventStream.Subscribe(Self, typeof(QuorumProtocol.PrimarySuspected));
        Context.System.EventStream.Subscribe(Self, typeof(QuorumProtocol.PrimarySuspicionEnded));
        NamePrimary();
    }

    /// <inheritdoc/>
    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    private void OnFrame(ProtocolFrame frame)
    {
        if (SignedMessage.TryDecode(frame.Bytes, out var message, out _) && message.Message is Reply)
        {
            _gateway.Tell(new Replied(message));
            return;
        }
        _sender = _links.ProvenSender(Sender);
        Step(message is null ? new ReplicaInput.ReceiveFrame(frame.Bytes) : new ReplicaInput.Receive(message));
        _sender = null;
    }

    private void Step(ReplicaInput input)
    {
        var outputs = _replica.Step(input, _time.GetElapsedTime(_origin));
        ChargeSender(outputs);
        Write(_outputs.Add(outputs));
        NamePrimary();
    }

    private void NamePrimary()
    {
        if (_replica.View == _namedView)
            return;
        _namedView = _replica.View;
        _links.SetPrimary(_replica.Primary, _replica.View);
    }

    // On another thread: meanwhile the replica goes on, and what it wants to keep shares the next write.
    private void Write(IReadOnlyList<DurableRecord>? records)
    {
        if (records is null)
            return;
        var (disk, life) = (_life.Disk!, _life);
        _ = Task.Run(() => disk.Write(records)).PipeTo(
            Self, success: () => new Written(life), failure: e => new NotWritten(life, e));
    }

    // What it wanted is neither kept nor sent, so it must not go on as if it had been.
    private void OnNotWritten(NotWritten failed)
    {
        Become(static () => { });
        Timers.CancelAll();
        _life.OnFailure(failed.Cause);
    }

    private void CarryOut(ReplicaOutput output)
    {
        switch (output)
        {
            case ReplicaOutput.Broadcast broadcast:
                Broadcast(broadcast.Message);
                break;
            case ReplicaOutput.SendTo { Message.Message: Request } relay:
                Relay(relay.Replica, relay.Message);
                break;
            case ReplicaOutput.SendTo send:
                Send(send.Replica, send.Message);
                break;
            case ReplicaOutput.ReplyTo reply:
                Reply(ClientNames.HomeOf(reply.Client), reply.Message);
                break;
            case ReplicaOutput.CheckpointStable stable:
                _links.AdvanceWatermark(SendingLabels.Slots, stable.Sequence);
                _links.AdvanceWatermark(SendingLabels.Checkpoints, stable.Sequence - 1);
                break;
            case ReplicaOutput.ViewEntered entered:
                _links.AdvanceWatermark(SendingLabels.Views, entered.View - 1);
                break;
            // Only what a replica's own signature proves: the rest may be anybody's.
            case ReplicaOutput.Rejected { Authenticated: true, Verdict: Verdict.Reject, Signer: { } liar } lie:
                _links.Charge(liar, KindOf(lie.Reason), lie);
                break;
            case ReplicaOutput.Rejected { Verdict: Verdict.Alarm, Signer: { } other }:
                Alarm(other);
                break;
            case ReplicaOutput.Executed executed:
                _ledger.Executed(_replica.Id, executed.Client, executed.Timestamp);
                break;
            case ReplicaOutput.Recovered:
                _life.OnRecovered();
                break;
        }
    }

    private void Reply(string home, SignedMessage reply)
    {
        if (home == _replica.Id)
            _gateway.Tell(new Replied(reply));
        else if (!_desk.TryTake(reply))
            Send(home, reply);
    }

    private void Send(string replica, SignedMessage message) =>
        _links.Send(replica, Frame(message), _traits.Of(message.Message));

    private void Broadcast(SignedMessage message) => _links.Broadcast(Frame(message), _traits.Of(message.Message));

    // Once for each peer and reason. A reason may name a message's size, so digits are ignored.
    private void OnRefused(CircuitProtocol.MessageRefused refused)
    {
        if (refused.Payload is not ProtocolFrame frame || !SignedMessage.TryDecode(frame.Bytes, out var message, out _))
            return;
        var (peer, reason) = (refused.Peer.Value, string.Concat(refused.Reason.Where(c => !char.IsDigit(c))));
        if (_refused.Add((peer, reason)))
            Context.GetLogger().Warning(
                "{Node} cannot send a {Message} to {Peer}, which may fall behind without it: {Reason}",
                _replica.Id,
                message.Message.Kind,
                peer,
                refused.Reason);
    }

    private ReplicaStatus Status() => new(
        _replica.Id, _replica.Mode, _replica.View, _replica.Executed, _replica.StateDigest(), _replica.HistoryDigest,
        _replica.HasDiverged)
    {
        InView = _replica.InView, StableCheckpoint = _replica.StableCheckpoint,
    };

    private static ProtocolFrame Frame(SignedMessage message) => new(message.Encoded.Span.ToArray());

    private sealed record Written(ReplicaLife Life) : IPossiblyHarmful;

    private sealed record NotWritten(ReplicaLife Life, Exception Cause) : IPossiblyHarmful;

    private sealed class Tick : IPossiblyHarmful
    {
        public static readonly Tick Instance = new();
    }

    // What a message that was not used says of somebody: evidence, an alarm, or nothing.

    private readonly HashSet<string> _differing = new(StringComparer.Ordinal);

    // Votes and checkpoints a correct replica sends of its own only. Requests it takes from clients; what proves a view
    // it passes on, and may know a key of its signer that this one does not know yet.
    private void ChargeSender(IReadOnlyList<ReplicaOutput> outputs)
    {
        if (_sender is not { } sender)
            return;
        foreach (var output in outputs)
        {
            if (output is ReplicaOutput.Rejected { Reason: RejectReason.BadSignature, Authenticated: false } forged
                && forged.Message?.Message is SlotMessage or Checkpoint)
                _links.Charge(sender, EvidenceKind.BadSignature, forged);
        }
    }

    // What else it can be charged with is that it vouched for others' signatures, which are not valid.
    private static EvidenceKind KindOf(RejectReason reason) =>
        reason == RejectReason.Equivocation ? EvidenceKind.Equivocation : EvidenceKind.BadSignature;

    // Either may be the one that is wrong, in good faith. Once of each, so that nobody can fill the log.
    private void Alarm(string other)
    {
        if (_differing.Add(other))
            Context.GetLogger().Error(
                "{Peer} and {Node} have different states after the same requests. Either an operation is not "
                + "deterministic, or a machine is broken.",
                other,
                _replica.Id);
    }

    // Requests of this node's own clients: the primary is called, and where that does not succeed all are told.

    // The last of each of our clients that the primary was called with. They count their requests.
    private readonly Dictionary<string, long> _called = [];

    private void OnSubmit(Submit submit)
    {
        var request = (Request)submit.Request.Message;
        var last = _replica.LastTimestampOf(request.Sender);
        if (last > request.Timestamp)
        {
            _gateway.Tell(new Overtaken(submit.Request, last, IsNew: !submit.ToAll));
            _desk.Overtake(request.Sender, request.Timestamp);
            return;
        }
        // A replica relays nothing while it is between two views. If it has left the last one alone, the others go on.
        if (submit.ToAll || !_replica.InView)
            Broadcast(submit.Request);
        Step(new ReplicaInput.Receive(submit.Request));
    }

    private void OnCall(RequestCall call)
    {
        Sender.Tell(RequestTaken.Instance);
        // A client signs its requests, whoever brings them; another message may tell who it is from by its session.
        if (SignedMessage.TryDecode(call.Bytes, out var message, out _) && message.Message is Request)
            Step(new ReplicaInput.Receive(message));
    }

    // Once for each of our own: who is told by all of them relays it too, and must not tell all again.
    private void Relay(string primary, SignedMessage signed)
    {
        var request = (Request)signed.Message;
        if (ClientNames.HomeOf(request.Sender) != _replica.Id
            || request.Timestamp <= _called.GetValueOrDefault(request.Sender, long.MinValue))
        {
            Send(primary, signed);
            return;
        }
        _called[request.Sender] = request.Timestamp;
        Call(primary, signed);
    }

    // Through the primary's circuit: a dead primary costs the first calls their deadline, and later ones nothing.
    private void Call(string primary, SignedMessage request) => _ = _links.CallAsync(primary, Frame(request)).PipeTo(
        Self,
        success: taken => new Called(request, taken),
        failure: _ => new Called(request, Taken: false));

    private void OnCalled(Called called)
    {
        if (!called.Taken)
            Broadcast(called.Request);
    }

    private sealed record Called(SignedMessage Request, bool Taken) : IPossiblyHarmful;
}

/// <summary>
/// What a replica wants, in its order: what follows a record waits until that is on disk. Records that come while
/// others are written share the next write. For one actor.
/// </summary>
/// <param name="isDurable">Whether there is a disk; without one records are passed over.</param>
/// <param name="carryOut">Does one thing, at once.</param>
internal sealed class OutputQueue(bool isDurable, Action<ReplicaOutput> carryOut)
{
    private List<ReplicaOutput> _written = [];
    private List<ReplicaOutput> _waiting = [];

    /// <summary>Takes what one step wants.</summary>
    /// <returns>Records to be written now, with a call of <see cref="Written"/> to follow; null: none.</returns>
    public IReadOnlyList<DurableRecord>? Add(IReadOnlyList<ReplicaOutput> outputs)
    {
        foreach (var output in outputs)
        {
            if (_written.Count > 0 || _waiting.Count > 0 || (isDurable && output is ReplicaOutput.Persist))
                _waiting.Add(output);
            else
                carryOut(output);
        }
        return Next();
    }

    /// <summary>The records given out last are on disk.</summary>
    /// <returns>As of <see cref="Add"/>.</returns>
    public IReadOnlyList<DurableRecord>? Written()
    {
        CarryOutWritten();
        return Next();
    }

    private List<DurableRecord>? Next()
    {
        if (_written.Count > 0 || _waiting.Count == 0)
            return null;
        (_written, _waiting) = (_waiting, _written);
        var records = _written.OfType<ReplicaOutput.Persist>().Select(persist => persist.Record).ToList();
        if (records.Count > 0)
            return records;
        CarryOutWritten();
        return null;
    }

    private void CarryOutWritten()
    {
        foreach (var output in _written)
            carryOut(output);
        _written.Clear();
    }
}
