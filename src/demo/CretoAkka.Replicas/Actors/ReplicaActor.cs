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
/// Hosts one PBFT replica: feeds it messages and the time, and executes its outputs in order. If the replica has a
/// store, votes are persisted before they are sent. Messages to other replicas go through <see cref="IPeerLinks"/>;
/// messages to this replica stay local.
/// </summary>
internal sealed class ReplicaActor : ReceiveActor, IWithTimers
{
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

    // The last view whose primary was reported to the links.
    private long? _namedView;

    // The authenticated sender of the current message, if any.
    private string? _sender;

    /// <summary>Takes exclusive ownership of a newly started replica.</summary>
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
        Receive<QuorumProtocol.PrimarySuspected>(OnAdvice);
        Receive<QuorumProtocol.PrimarySuspicionEnded>(OnAdviceEnded);
        Receive<CircuitProtocol.MessageRefused>(OnRefused);
        Receive<Tick>(_ => Step(ReplicaInput.Tick.Instance));
        Receive<Written>(written => written.Life == life, _ => Write(_outputs.Written()));
        Receive<NotWritten>(failed => failed.Life == life, OnNotWritten);
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>Creates the actor's props.</summary>
    /// <remarks>Takes a factory, so that a failed actor does not restart with a partly updated replica.</remarks>
    public static Props Props(
        Func<ReplicaLife> life, IPeerLinks links, Ledger ledger, IActorRef gateway, ReplyDesk desk, TimeProvider time)
        => Akka.Actor.Props.Create(() => new ReplicaActor(life(), links, ledger, gateway, desk, time));

    /// <inheritdoc/>
    protected override void PreStart()
    {
        _ledger.Started(_replica.Id);
        WarmUp.Start();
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

    // Failed calls cause advice too. A primary that still answers stays, or calls that fail everywhere would replace
    // one primary after the other.
    private void OnAdvice(QuorumProtocol.PrimarySuspected advice)
    {
        if (_links.FailsOnlyCalls(advice.Primary.Value))
            Timers.StartSingleTimer(nameof(OnAdvice), advice, TickInterval);
        else
            Step(new ReplicaInput.PrimarySuspected(advice.View, IsSuspected: true));
    }

    private void OnAdviceEnded(QuorumProtocol.PrimarySuspicionEnded ended)
    {
        Timers.Cancel(nameof(OnAdvice));
        Step(new ReplicaInput.PrimarySuspected(ended.View, IsSuspected: false));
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

    // Writes on another thread, so the replica keeps running. Records produced meanwhile are batched into the next
    // write.
    private void Write(IReadOnlyList<DurableRecord>? records)
    {
        if (records is null)
            return;
        var (disk, life) = (_life.Disk!, _life);
        _ = Task.Run(() => disk.Write(records)).PipeTo(
            Self, success: () => new Written(life), failure: e => new NotWritten(life, e));
    }

    // The outputs were neither persisted nor sent, so the replica must not continue as if they had been.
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
            // Report only faults that the replica's own signature proves. Anyone could have forged other messages.
            case ReplicaOutput.Rejected { Authenticated: true, Verdict: Verdict.Reject, Signer: { } liar } lie:
                _links.RecordEvidence(liar, KindOf(lie.Reason), lie);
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

    // Logs once per peer and reason. A reason may contain a message size, so digits are ignored.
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

    // Rejected messages: each results in evidence against a peer, raises an alarm, or is ignored.

    private readonly HashSet<string> _differing = new(StringComparer.Ordinal);

    // A correct replica sends only its own votes and checkpoints, so a bad signature on those is the sender's fault.
    // That does not hold for client requests and view proofs: the sender relays them, and may know a signer's key that
    // this replica does not know yet.
    private void ChargeSender(IReadOnlyList<ReplicaOutput> outputs)
    {
        if (_sender is not { } sender)
            return;
        foreach (var output in outputs)
        {
            if (output is ReplicaOutput.Rejected { Reason: RejectReason.BadSignature, Authenticated: false } forged
                && forged.Message?.Message is SlotMessage or Checkpoint)
                _links.RecordEvidence(sender, EvidenceKind.BadSignature, forged);
        }
    }

    // Apart from equivocation, the only provable fault is vouching for invalid signatures of others.
    private static EvidenceKind KindOf(RejectReason reason) =>
        reason == RejectReason.Equivocation ? EvidenceKind.Equivocation : EvidenceKind.BadSignature;

    // Either replica may have the wrong state without being malicious. Logs once per peer, so that no peer can flood
    // the log.
    private void Alarm(string other)
    {
        if (_differing.Add(other))
            Context.GetLogger().Error(
                "{Peer} and {Node} have different states after the same requests. Either an operation is not "
                + "deterministic, or a machine is broken.",
                other,
                _replica.Id);
    }

    // Requests of local clients: call the primary, and broadcast the request if the call fails.

    // For each local client, the timestamp of the last request sent to the primary as a call. A client's timestamps
    // only increase.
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
        // A replica does not relay requests during a view change, so broadcast them. If only this replica left the
        // view, the others are still executing requests.
        if (submit.ToAll || !_replica.InView)
            Broadcast(submit.Request);
        Step(new ReplicaInput.Receive(submit.Request));
    }

    private void OnCall(RequestCall call)
    {
        Sender.Tell(RequestTaken.Instance);
        // Accept only requests: the client signs them, so it does not matter who delivers them. Other messages may rely
        // on the session to identify their sender.
        if (SignedMessage.TryDecode(call.Bytes, out var message, out _) && message.Message is Request)
            Step(new ReplicaInput.Receive(message));
    }

    // Uses a call only once per request, and only for local clients. Replicas that receive a broadcast request relay it
    // too, and must not broadcast it again.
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

    // Goes through the primary's circuit. If the primary is dead, the first calls time out and later calls fail fast.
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
/// Executes a replica's outputs in order. Outputs that follow a record wait until the record is on disk. Records that
/// arrive during a write are batched into the next write. Not thread-safe.
/// </summary>
/// <param name="isDurable">Whether the replica has a store. If not, records are skipped.</param>
/// <param name="carryOut">Executes one output synchronously.</param>
internal sealed class OutputQueue(bool isDurable, Action<ReplicaOutput> carryOut)
{
    private List<ReplicaOutput> _written = [];
    private List<ReplicaOutput> _waiting = [];

    /// <summary>Adds the outputs of one step.</summary>
    /// <returns>
    /// The records to write now, or null if there are none. Call <see cref="Written"/> after the write.
    /// </returns>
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

    /// <summary>Reports that the last returned records are on disk.</summary>
    /// <returns>The next records to write, as for <see cref="Add"/>.</returns>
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
