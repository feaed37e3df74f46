using System.Globalization;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Quorums;
using CretoAkka.Pbft.Durability;
using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Replication;
using CretoAkka.Pbft.Sending;
using CretoAkka.Pbft.Store;
using CretoAkka.Simulation.Clients;
using CretoAkka.Simulation.Engine;
using CretoAkka.Simulation.Faults;
using CretoAkka.Simulation.Liars;
using CretoAkka.Simulation.Links;
using CretoAkka.Simulation.Networks;

namespace CretoAkka.Simulation.Nodes;

/// <summary>Passes an input to a replica, and returns the outputs for its node to carry out.</summary>
internal delegate IReadOnlyList<ReplicaOutput> ReplicaStep(Replica replica, ReplicaInput input, TimeSpan now);

/// <summary>
/// A node: runs one replica with a disk and a link to each peer, and carries out the outputs of the replica.
/// </summary>
internal sealed class Node : Process, ILinkHost, IEndpoint
{
    private readonly World _world;
    private readonly Dice _dice;
    private readonly Link?[] _links;
    private readonly Inbound?[] _inbounds;
    private readonly TimeSpan?[] _due;
    private readonly bool[] _dirty;
    private readonly Queue<SignedMessage> _inbox = new();
    private readonly Disk _disk = new();
    private FrameTraits _traits = new();
    private ProcessCircuits _circuits = null!; // Set by Start.

    /// <summary>Creates the node at an address. It does not run yet.</summary>
    public Node(World world, int index, Dice dice) : base(world.Agenda)
    {
        (_world, Index, _dice) = (world, index, dice);
        Id = world.Group.Replicas[index];
        var size = world.Group.Size;
        (_links, _inbounds) = (new Link?[size], new Inbound?[size]);
        (_due, _dirty) = (new TimeSpan?[size], new bool[size]);
    }

    /// <summary>The address of the node.</summary>
    public int Index { get; }

    /// <summary>The name of the node.</summary>
    public string Id { get; }

    /// <summary>The replica, or null while the node is down.</summary>
    public Replica? Replica { get; private set; }

    /// <summary>The store of the latest replica.</summary>
    public KeyValueStore Store { get; private set; } = new();

    /// <summary>
    /// Intercepts every replica step, also after restarts. The hook may observe or change inputs and outputs, for
    /// example to imitate another release. Unlike with a <see cref="Behaviour"/>, all checks still apply to the node.
    /// </summary>
    public ReplicaStep StepReplica { get; set; } = static (replica, input, now) => replica.Step(input, now);

    /// <summary>How often circuits opened in processes that have ended.</summary>
    public long Trips { get; private set; }

    /// <inheritdoc/>
    public ulong NextNonce() => _dice.Next();

    /// <inheritdoc/>
    public void Transmit(int peer, LinkMessage message) => Transmit(peer, (object)message);

    /// <inheritdoc/>
    public void Deliver(int peer, Parcel parcel)
    {
        parcel.Deliveries++;
        _inbox.Enqueue(parcel.Message);
    }

    /// <inheritdoc/>
    public void Receive(int from, object message)
    {
        if (_behaviour is not ProbeGamer { IsAnswering: false } || message is LinkMessage.Hello)
            Run(static (process, message, from) => ((Node)process).Take(from, message), message, from);
    }

    private void Take(int from, object message)
    {
        switch (message)
        {
            case LinkMessage.Hello or LinkMessage.Frame:
                var hasNewData = _inbounds[from]!.Handle((LinkMessage)message, Now);
                _links[from]!.OnPeerActivity(hasNewData, Now);
                _dirty[from] = true;
                break;
            case LinkMessage answer:
                _links[from]!.Take(answer, Now);
                _dirty[from] = true;
                break;
            case Call call:
                Transmit(from, new Called(call.Number));
                _inbox.Enqueue(call.Request);
                break;
            case Submit submit:
                _inbox.Enqueue(submit.Request);
                break;
        }
    }

    private void Transmit(int address, object message) => _world.Network.Send(this, Index, address, message);

    // Start, stop and timers.

    private const int TicksPerStatus = 4;
    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(1);

    private TimeSpan _nextTick;
    private TimeSpan _nextLook;

    private TimeSpan TickInterval => _world.Replicas.StatusInterval / TicksPerStatus;

    /// <summary>Starts a new process, restoring the replica from any records on disk.</summary>
    public void Start()
    {
        Start(_world.NextIncarnation());
        var weights = _world.Group.Replicas.ToDictionary(id => id, _ => 1L, StringComparer.Ordinal);
        var membership = new Membership(1, Id, weights, FaultModel.Byzantine);
        _circuits = new(_world.Links, () => Now, membership);
        for (var peer = 0; peer < _links.Length; peer++)
        {
            if (peer != Index)
                Connect(peer);
        }
        _traits = new();
        _inbox.Clear();
        _wanted.Clear();
        _isWriting = false;
        Replica = MakeReplica();
        (_executed, _executedOfBatch) = (Replica.Executed, 0);
        (_nextTick, _nextLook) = (Now + _dice.Between(TimeSpan.Zero, TickInterval), Now + LookInterval);
        Run(() => { });
    }

    private Replica MakeReplica()
    {
        var settings = _world.Replicas with
        {
            Mode = _disk.IsLost ? ReplicaMode.Recovering : ReplicaMode.Voting,
            Incarnation = Incarnation,
        };
        var signer = new FastSigner(Id);
        Store = new();
        return _disk.Records.Count == 0
            ? new(_world.Group, settings, signer, FastVerifier.Instance, Store)
            : Replica.Restore(_world.Group, settings, signer, FastVerifier.Instance, Store, _disk.Records);
    }

    /// <inheritdoc/>
    protected override void Stopped()
    {
        foreach (var link in _links)
        {
            if (link is null)
                continue;
            link.End(PendingOutcome.ShutDown);
            Trips += link.Gate.Trips;
        }
        Replica = null;
    }

    /// <inheritdoc/>
    protected override void Wake()
    {
        var now = Now;
        for (var peer = 0; peer < _due.Length; peer++)
            _dirty[peer] |= _due[peer] <= now;
        if (_nextTick <= now)
        {
            _nextTick = now + TickInterval;
            Step(ReplicaInput.Tick.Instance);
            foreach (var (to, message) in _behaviour?.Extra() ?? [])
                Send(to, message);
        }
        if (_nextLook <= now)
        {
            _nextLook = now + LookInterval;
            _circuits.Tick();
        }
    }

    /// <inheritdoc/>
    protected override void Settle()
    {
        while (SettleOnce())
        {
            // Repeat until idle, because the links and the replica can create work for each other.
        }
        CheckBudget();
        var due = _nextTick < _nextLook ? _nextTick : _nextLook;
        foreach (var at in _due)
            due = at < due ? at.Value : due;
        Arm(due);
    }

    private bool SettleOnce()
    {
        var isMoving = false;
        while (_inbox.TryDequeue(out var message))
        {
            isMoving = true;
            if (_behaviour?.Receives(message) != false)
                Step(new ReplicaInput.Receive(message));
        }
        for (var peer = 0; peer < _links.Length; peer++)
        {
            if (_links[peer] is not { } link || !(_dirty[peer] || link.Gate.Transitions.Count > 0))
                continue;
            isMoving = true;
            _dirty[peer] = false;
            Advance(peer, link);
        }
        return _circuits.HandleNotices() || isMoving;
    }

    private void Advance(int peer, Link link)
    {
        var now = Now;
        var inbound = _inbounds[peer]!;
        inbound.Advance(now);
        var state = link.Gate.Circuit.State;
        if (link.Advance(now))
            Recovered(peer);
        link.Check(now);
        if (link.Gate.Circuit.State != state)
            _world.Log.Record(Index, peer, (long)link.Gate.Circuit.State, link.Gate.Circuit.Generation);
        var (next, ack) = (link.NextDue(now), inbound.NextDue);
        _due[peer] = ack < next || next is null ? ack : next;
    }

    private void Connect(int peer)
    {
        var name = _world.Group.Replicas[peer];
        _links[peer] = new Link(this, peer, $"{Id} to {name}", _world.Links, _circuits.Add(name));
        _links[peer]!.Books.IsPeerLying = _world.IsLying(peer);
        _inbounds[peer] = new Inbound(this, peer, _world.Links.Session);
        _dirty[peer] = true;
    }

    private void CheckBudget()
    {
        var cutOff = 0;
        foreach (var link in _links)
            cutOff += link is not null && link.Gate.Circuit.State != CircuitState.Closed ? 1 : 0;
        var limit = (_links.Length - 1) / 3;
        ViolationException.Unless(cutOff <= limit, "I5", $"{Id} cuts off {cutOff}, and may {limit}");
    }

    // Replica outputs are carried out in order. Outputs that follow a Persist wait until the record is on disk.

    private static readonly TimeSpan FastestWrite = TimeSpan.FromMicroseconds(200);
    private static readonly TimeSpan SlowestWrite = TimeSpan.FromMilliseconds(3);

    private readonly Queue<ReplicaOutput> _wanted = new();
    private bool _isWriting;

    // A broadcast has the same label for every peer.
    private SignedMessage? _labelled;
    private MessageLabel _label;
    private long _executed;
    private int _executedOfBatch;

    private bool IsCorrect => !_world.IsLying(Index);

    private void Step(ReplicaInput input)
    {
        var outputs = StepReplica(Replica!, input, Now);
        for (var i = 0; i < outputs.Count; i++)
        {
            var output = outputs[i];
            if (!_isWriting && output is ReplicaOutput.Persist)
                BeginWrite();
            if (_isWriting)
                _wanted.Enqueue(output);
            else
                CarryOut(output);
        }
        var most = Replica!.OpenSlots;
        ViolationException.Unless(most <= _world.Window, "I4", $"{Id} has {most} open slots");
    }

    // One write covers all outputs that are queued by the time it completes.
    private void BeginWrite()
    {
        _isWriting = true;
        var process = Incarnation;
        _world.Agenda.At(_world.Agenda.Now + _dice.Between(FastestWrite, SlowestWrite), () =>
        {
            if (process == Incarnation)
                Run(EndWrite);
        });
    }

    private void EndWrite()
    {
        _isWriting = false;
        for (var left = _wanted.Count; left > 0; left--)
        {
            Tear();
            CarryOut(_wanted.Dequeue());
        }
    }

    private void CarryOut(ReplicaOutput output)
    {
        switch (output)
        {
            case ReplicaOutput.Persist persist:
                _disk.Write(persist.Record);
                break;
            case ReplicaOutput.Broadcast broadcast:
                for (var peer = 0; peer < _links.Length; peer++)
                    SendAsBehaved(peer, broadcast.Message);
                break;
            case ReplicaOutput.SendTo send:
                SendAsBehaved(_world.Group.IndexOf(send.Replica), send.Message);
                break;
            case ReplicaOutput.ReplyTo reply:
                Transmit(Gateway.AddressOf(reply.Client), new Replied(reply.Message));
                break;
            case ReplicaOutput.Rejected { Authenticated: true, Verdict: Verdict.Reject, Signer: { } liar } lie:
                RecordEvidence(liar, lie);
                break;
            case ReplicaOutput.BatchExecuted m:
                _world.Log.Record(Index, -1, m.Sequence, m.Requests);
                if (IsCorrect)
                    _world.Ledger.BatchExecuted(Id, _executed, m);
                (_executed, _executedOfBatch) = (m.Sequence, 0);
                break;
            case ReplicaOutput.Executed m when IsCorrect:
                _world.Ledger.Executed(Id, _executedOfBatch++, m);
                break;
            case ReplicaOutput.CheckpointStable m:
                Advance(SendingLabels.Slots, m.Sequence);
                Advance(SendingLabels.Checkpoints, m.Sequence - 1);
                if (IsCorrect)
                    _world.Ledger.CheckpointStable(Id, m);
                break;
            case ReplicaOutput.StateInstalled m:
                Say($"{Id} takes over the state after sequence number {m.Sequence}");
                _executed = m.Sequence;
                _world.Ledger.Transfers++;
                break;
            case ReplicaOutput.ViewEntered m:
                Say($"{Id} enters view {m.View}");
                Advance(SendingLabels.Views, m.View - 1);
                _world.Ledger.ViewChanges += IsCorrect ? 1 : 0;
                break;
            case ReplicaOutput.Recovered:
                _world.Log.Write($"{Id} votes again");
                break;
        }
    }

    private void Say(FormattableString line) => _world.Log.Write(line.ToString(CultureInfo.InvariantCulture));

    private void Advance(string lane, long instance)
    {
        foreach (var link in _links)
            link?.AdvanceWatermark(lane, instance);
    }

    private void Send(int peer, SignedMessage message)
    {
        if (_links[peer] is not { } link)
            return;
        if (IsCorrect)
            CheckVote(message.Message);
        if (!ReferenceEquals(message, _labelled))
            (_labelled, _label) = (message, _traits.Of(message.Message).ToLabel(Now));
        var isTaken = link.TrySend(message, _label, Now);
        ViolationException.Unless(
            isTaken || !IsCorrect, "queues",
            $"{Id} has a {message.Message.Kind} of {message.Encoded.Length} bytes to send, too large for its links");
        _dirty[peer] = true;
    }

    // A vote must be on disk before it is sent, and within the window.
    private void CheckVote(ProtocolMessage message)
    {
        if (message.Sender != Id)
            return;
        var isKept = message switch
        {
            Commit m => _disk.Has(RecordKind.Prepared, m.Sequence),
            SlotMessage m => _disk.Has(RecordKind.Accepted, m.Sequence),
            ViewChange => _disk.Has(RecordKind.View, 0),
            _ => true,
        };
        ViolationException.Unless(isKept, "disk", $"{Id} sends a {message.Kind} that is not on its disk");
        if (message is not SlotMessage vote)
            return;
        var last = Replica!.StableCheckpoint + _world.Window;
        ViolationException.Unless(
            vote.Sequence <= last, "I4", $"{Id} votes for sequence number {vote.Sequence}, beyond {last}");
    }

    private void RecordEvidence(string liar, ReplicaOutput.Rejected lie)
    {
        var peer = _world.Group.IndexOf(liar);
        ViolationException.Unless(
            peer < 0 || !IsCorrect || _world.IsLying(peer), "quarantine",
            $"{Id} charges {liar}, which is correct: {lie}");
        _circuits.RecordEvidence(liar);
        if (peer >= 0)
            _dirty[peer] = true;
    }

    // Queued messages may be stale, so the replica sends its status and requests anything it is missing.
    private void Recovered(int peer)
    {
        _world.Log.Record(Index, -2, peer);
        Step(new ReplicaInput.PeerRecovered(_world.Group.Replicas[peer]));
    }

    // Faults of this node.

    private Behaviour? _behaviour;
    private int _tearIn = -1;

    /// <summary>The total number of circuit trips, including those in the current process.</summary>
    public long AllTrips => Trips + (IsUp ? _links.Sum(l => l?.Gate.Trips ?? 0) : 0);

    /// <summary>Starts a new process if the node is down.</summary>
    public void Restart()
    {
        if (!IsUp)
            Start();
    }

    /// <summary>Tells the replica whether the primary of its current view is suspected.</summary>
    public void Advise(bool isPrimarySuspected) =>
        Run(() => Step(new ReplicaInput.PrimarySuspected(Replica!.View, isPrimarySuspected)));

    /// <summary>Erases the disk.</summary>
    public void LoseDisk() => _disk.Lose();

    /// <summary>Crashes the process in the middle of one of its next steps.</summary>
    public void TearSoon() => _tearIn = _dice.Between(1, 20);

    /// <summary>Makes the node Byzantine.</summary>
    public void Misbehave(FaultEvent fault) => _behaviour = fault.Kind switch
    {
        FaultKind.Silent => new Mute(),
        FaultKind.SlowWalk => new Slowcoach(TimeSpan.FromMilliseconds(fault.Amount)),
        FaultKind.Replay => new Parrot(_dice, _links.Length),
        FaultKind.Equivocate => new Equivocator(new FastSigner(Id), _dice),
        FaultKind.Forge => new Forger(_world.Group, new FastSigner(Id), _dice),
        FaultKind.GameProbes => new ProbeGamer(() => _world.Agenda.Now),
        _ => null,
    };

    // Simulates a crash between two outputs of the replica.
    private void Tear()
    {
        if (_tearIn >= 0 && _tearIn-- == 0)
            throw new TornException();
    }

    private void SendAsBehaved(int peer, SignedMessage message)
    {
        if (_behaviour is null)
        {
            Send(peer, message);
            return;
        }
        foreach (var changed in _behaviour.Rewrite(peer, message))
        {
            if (_behaviour.Lateness == TimeSpan.Zero)
                Send(peer, changed);
            else
                SendLater(peer, changed, _behaviour.Lateness);
        }
    }

    private void SendLater(int peer, SignedMessage message, TimeSpan lateness)
    {
        var process = Incarnation;
        _world.Agenda.At(_world.Agenda.Now + lateness, () =>
        {
            if (process == Incarnation)
                Run(() => Send(peer, message));
        });
    }
}

/// <summary>The disk of a node. Records outlive processes, until the disk is lost.</summary>
internal sealed class Disk
{
    private readonly HashSet<long> _written = [];
    private DurableState _state = new();

    /// <summary>Whether the disk was erased and has not been written since.</summary>
    public bool IsLost { get; private set; }

    public IReadOnlyCollection<DurableRecord> Records => _state.Records;

    /// <summary>Whether a record of the given kind was written for a sequence number.</summary>
    public bool Has(RecordKind kind, long sequence) => _written.Contains(Key(kind, sequence));

    public void Write(DurableRecord record)
    {
        IsLost = false;
        _state.Write(record);
        _written.Add(Key(record.Kind, record.Sequence));
    }

    /// <summary>Erases all records.</summary>
    public void Lose()
    {
        _state = new();
        IsLost = true;
        _written.Clear();
    }

    // A long hashes faster than a tuple.
    private static long Key(RecordKind kind, long sequence) => (sequence << 8) | (byte)kind;
}
