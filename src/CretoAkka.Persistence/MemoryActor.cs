using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using CretoAkka.Circuits;
using CretoAkka.Quorums;

namespace CretoAkka.Persistence;

/// <summary>
/// Restores the peers' state from the last process, and then saves each change. It uses only snapshots, because the
/// latest valid snapshot holds the whole state. At most one load or save is in progress at a time.
/// </summary>
internal sealed class MemoryActor : ReceiveActor, IWithTimers
{
    // Almost every change publishes an event, which triggers a save. Polling at this interval catches the other
    // changes.
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    // A check for unsaved changes reads all peers. Without a pause between checks, a change to every peer would take
    // quadratic time.
    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan FirstBackoff = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromSeconds(30);

    // How long to wait for a store that never answers, such as one that cannot start. A running Akka store reports its
    // own failure after 20 s, so this timeout is longer than that.
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(30);

    private readonly NodeMemory _memory;
    private readonly IActorRef _store;
    private readonly string _id;
    private readonly TimeProvider _time;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly Queue<(SelectedSnapshot Snapshot, string Reason)> _damaged = [];
    private TimeSpan _backoff = FirstBackoff;
    private bool _hasReportedFailure;

    // The highest snapshot number in use. Each save attempt takes a new number. After a failed save, Akka deletes the
    // snapshot with that number, which could delete a retry that reused the number.
    private long _number;
    private (long Number, string? Key) _saved;
    private (SnapshotMetadata Metadata, string? Key)? _saving;
    private bool _mayHaveChanged;
    private IActorRef? _shutdown;
    private bool _isLastAttempt;

    public static Props Props(
        NodeMemory memory, IActorRef store, string id, TimeProvider time, Restoration restoration) =>
        Akka.Actor.Props.Create(() => new MemoryActor(memory, store, id, time, restoration)).WithDeploy(Deploy.Local);

    /// <summary>Public only so that <see cref="Props"/> can create the actor.</summary>
    public MemoryActor(NodeMemory memory, IActorRef store, string id, TimeProvider time, Restoration restoration)
    {
        (_memory, _store, _id, _time) = (memory, store, id, time);
        Loading(restoration);
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    private string DamagedId => $"{_id}/damaged";

    // The highest snapshot number that the next load may return: just below the damaged snapshots found so far.
    private long LoadBound => _damaged.Count == 0 ? long.MaxValue : _damaged.Last().Snapshot.Metadata.SequenceNr - 1;

    /// <inheritdoc/>
    protected override void PreStart() => Load();

    /// <inheritdoc/>
    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    // Retries the load until it succeeds, because a database may start later than this node. Nothing is saved
    // meanwhile, because a save would overwrite stored quarantines that have not been loaded yet.
    private void Loading(Restoration restoration)
    {
        Receive<LoadSnapshotResult>(m => m.ToSequenceNr == LoadBound, m =>
        {
            if (Examine(m.Snapshot))
                restoration.End();
        });
        Receive<LoadSnapshotFailed>(m =>
        {
            restoration.Obstacle = m.Cause.Message;
            BackOff();
        });
        Receive<NoAnswer>(_ => BackOff());
        Receive<PauseOver>(_ => Load());
        StoringNothing();
    }

    private void StoringNothing()
    {
        Receive<SaveNow>(m => Sender.Tell(m));
        ReceiveAny(static _ => { }); // Ignore late answers from the store.
    }

    private void Load() => Request(new LoadSnapshot(_id, new SnapshotSelectionCriteria(LoadBound), LoadBound));

    // Restores a loaded snapshot, or requests the previous snapshot if this snapshot is damaged. Returns whether the
    // search has ended. A load is never requested with the bound 0, because some stores treat 0 as unbounded.
    private bool Examine(SelectedSnapshot? found)
    {
        Timers.CancelAll();
        if (found is null || found.Metadata.SequenceNr > LoadBound)
            return Restore(null);
        _number = Math.Max(_number, found.Metadata.SequenceNr);
        if (StoredCircuits.TryRead(found.Snapshot, out var flaw) is { } stored)
        {
            _saved = (found.Metadata.SequenceNr, null);
            return Restore(stored);
        }
        if (flaw.IsLater)
        {
            _log.Error(
                "The stored circuits are not restored, and nothing is stored, because {Reason}. Use the newer "
                + "program, or move the data away",
                flaw.Reason);
            Become(StoringNothing);
            return true;
        }
        _damaged.Enqueue((found, flaw.Reason));
        if (LoadBound < 1)
            return Restore(null);
        Load();
        return false;
    }

    private bool Restore(StoredCircuits? stored)
    {
        if (_damaged.TryPeek(out var latest))
            _log.Error(
                "Snapshot {Number} of the stored circuits is damaged, and is kept as {Id}. Restored instead: {State}. "
                + "Report the evidence again for any quarantine that is missing. Reason: {Reason}",
                latest.Snapshot.Metadata.SequenceNr, DamagedId,
                stored is null ? "nothing" : FormattableString.Invariant($"the state of {stored.WrittenAt:u}"),
                latest.Reason);
        if (stored?.At(_time.GetUtcNow()) is var (open, provenFaulty) && open.Count + provenFaulty.Count > 0)
        {
            _memory.Restore(open, provenFaulty);
            _log.Warning(
                "Restored the circuits of the last process: {Open} open, {Charged} quarantined",
                open.Count, provenFaulty.Count);
        }
        _backoff = FirstBackoff;
        Become(Storing);
        return true;
    }

    private void Storing()
    {
        Receive<CircuitProtocol.IEvent>(_ => OnChange());
        Receive<QuorumProtocol.IEvent>(_ => OnChange());
        Receive<InstanceEvent>(_ => OnChange());
        Receive<Check>(_ => OnChange());
        Receive<PauseOver>(_ => Continue());
        Receive<SaveNow>(_ =>
        {
            _shutdown = Sender;
            Continue();
        });
        Receive<SaveSnapshotSuccess>(m => IsAwaited(m.Metadata), _ => OnSaved());
        Receive<SaveSnapshotFailure>(m => IsAwaited(m.Metadata), m => OnFailed(m.Cause.Message));
        Receive<NoAnswer>(_ => OnFailed("the store has not answered"));
        ReceiveAny(static _ => { }); // Ignore late answers and deletion results. The next save deletes again.
        var events = Context.System.EventStream;
        events.Subscribe(Self, typeof(CircuitProtocol.IEvent));
        events.Subscribe(Self, typeof(QuorumProtocol.IEvent));
        events.Subscribe(Self, typeof(InstanceEvent));
        Timers.StartPeriodicTimer(new Check(), new Check(), CheckInterval);
        OnChange(); // Save at once, in case the latest snapshot is damaged or has no checksum.
    }

    private void OnChange()
    {
        _mayHaveChanged = true;
        Continue();
    }

    // Starts the next save if one is needed. At shutdown, any save in progress finishes first. Then exactly one more
    // attempt saves any remaining changes, without the usual pause. SaveNow is answered even if that attempt fails.
    private void Continue()
    {
        if (_saving is not null)
            return;
        if (_isLastAttempt)
        {
            _shutdown.Tell(new SaveNow());
            _shutdown = null;
            _isLastAttempt = false;
        }
        else if (_shutdown is not null || (_mayHaveChanged && !Timers.IsTimerActive(new PauseOver())))
        {
            _mayHaveChanged = false;
            _isLastAttempt = _shutdown is not null;
            Timers.StartSingleTimer(new PauseOver(), new PauseOver(), MinPause);
            SaveNext();
        }
    }

    // Damaged snapshots are first copied to another persistence id, because saving the state deletes older snapshots.
    private void SaveNext()
    {
        if (_damaged.TryPeek(out var damaged))
        {
            var original = damaged.Snapshot.Metadata;
            Save(new(DamagedId, original.SequenceNr, original.Timestamp), damaged.Snapshot.Snapshot, key: null);
            return;
        }
        var stored = StoredCircuits.Of(_memory, _time.GetUtcNow());
        if (stored.Key is var key && key != _saved.Key)
            Save(new(_id, ++_number, stored.WrittenAt.UtcDateTime), stored.Write(), key);
        else
            Continue();
    }

    private void Save(SnapshotMetadata metadata, object snapshot, string? key)
    {
        _saving = (metadata, key);
        Request(new SaveSnapshot(metadata, snapshot));
    }

    private bool IsAwaited(SnapshotMetadata answered) => _saving?.Metadata is { } awaited
        && (awaited.PersistenceId, awaited.SequenceNr) == (answered.PersistenceId, answered.SequenceNr);

    private void OnSaved()
    {
        var (metadata, key) = EndSave();
        if (_hasReportedFailure)
            _log.Info("The store of the circuits works again");
        _hasReportedFailure = false;
        _backoff = FirstBackoff;
        if (_damaged.TryDequeue(out var damaged))
        {
            _store.Tell(new DeleteSnapshot(damaged.Snapshot.Metadata));
            SaveNext();
            return;
        }
        // Delete the snapshots before the previous good snapshot, which stays as a fallback in case the new one gets
        // damaged. Skip the deletion if its upper bound would be 0, because some stores treat 0 as unbounded.
        if (_saved.Number > 1)
            _store.Tell(new DeleteSnapshots(_id, new SnapshotSelectionCriteria(_saved.Number - 1)));
        _saved = (metadata.SequenceNr, key);
        Continue();
    }

    private void OnFailed(string reason)
    {
        EndSave();
        if (_isLastAttempt)
            _log.Error("This node stops, and the latest changes of its circuits cannot be stored: {Reason}", reason);
        else if (!_hasReportedFailure)
            _log.Error("The circuits cannot be stored. This node retries until the store works: {Reason}", reason);
        // The store may have written the snapshot despite the failure, so its content is now unknown. Clearing the
        // saved key forces another save, even if the state returns to what was last saved successfully.
        _hasReportedFailure = true;
        _mayHaveChanged = true;
        _saved.Key = null;
        BackOff();
        Continue();
    }

    private (SnapshotMetadata Metadata, string? Key) EndSave()
    {
        Timers.Cancel(new NoAnswer());
        var ended = _saving!.Value;
        _saving = null;
        return ended;
    }

    private void Request(object request)
    {
        _store.Tell(request);
        Timers.StartSingleTimer(new NoAnswer(), new NoAnswer(), AnswerTimeout);
    }

    private void BackOff()
    {
        Timers.Cancel(new NoAnswer());
        Timers.StartSingleTimer(new PauseOver(), new PauseOver(), _backoff);
        _backoff = 2 * _backoff < MaxBackoff ? 2 * _backoff : MaxBackoff;
    }

    /// <summary>Asks for a final save before the node stops. The actor replies with the same message.</summary>
    internal sealed record SaveNow : INoSerializationVerificationNeeded;

    private sealed record Check;

    private sealed record PauseOver;

    private sealed record NoAnswer;
}

/// <summary>Lets the thread that starts the circuits wait until the stored state is in force. Thread-safe.</summary>
internal sealed class Restoration
{
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile string _obstacle = "the store has not answered";

    /// <summary>The reason why the restore has not finished.</summary>
    public string Obstacle { get => _obstacle; set => _obstacle = value; }

    /// <summary>Signals that the stored state is in force, or that no usable state exists.</summary>
    public void End() => _ended.TrySetResult();

    /// <summary>
    /// Blocks until the restore has finished. The timeout is in real time, because the blocked thread may be the thread
    /// that advances a virtual clock.
    /// </summary>
    /// <returns>Whether the restore has finished.</returns>
    public bool Wait(TimeSpan timeout) => _ended.Task.Wait(timeout);
}
