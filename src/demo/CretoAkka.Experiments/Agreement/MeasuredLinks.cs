using System.Collections.Concurrent;
using System.Collections.Immutable;
using Akka.Actor;
using CretoAkka.Experiments.Traffic;
using CretoAkka.Experiments.Workers;
using CretoAkka.Pbft.Sending;
using CretoAkka.Quorums;
using CretoAkka.Replicas.Actors;

namespace CretoAkka.Experiments.Agreement;

/// <summary>
/// Wraps a replica's links to record its view changes and optionally delay its messages. Thread-safe.
/// </summary>
internal sealed class MeasuredLinks(IPeerLinks links) : IPeerLinks
{
    private readonly ConcurrentQueue<ViewChangeNote> _notes = [];
    private long _delay;
    private long _view;

    /// <summary>The delay before each message is sent.</summary>
    public TimeSpan Delay
    {
        get => TimeSpan.FromTicks(Interlocked.Read(ref _delay));
        set => Interlocked.Exchange(ref _delay, value.Ticks);
    }

    /// <summary>The view that the replica is in or has moved to.</summary>
    public long View => Interlocked.Read(ref _view);

    /// <summary>The replica's view changes.</summary>
    public ImmutableArray<ViewChangeNote> Notes => [.. _notes];

    /// <inheritdoc/>
    public void Send(string replica, ProtocolFrame frame, MessageTraits traits) =>
        _ = SendLaterAsync(() => links.Send(replica, frame, traits));

    /// <inheritdoc/>
    public Task<bool> CallAsync(string replica, ProtocolFrame request) => links.CallAsync(replica, request);

    /// <inheritdoc/>
    public void Broadcast(ProtocolFrame frame, MessageTraits traits) =>
        _ = SendLaterAsync(() => links.Broadcast(frame, traits));

    /// <inheritdoc/>
    public void RecordEvidence(string replica, EvidenceKind kind, object proof) =>
        links.RecordEvidence(replica, kind, proof);

    /// <inheritdoc/>
    public string? ProvenSender(IActorRef? sender) => links.ProvenSender(sender);

    /// <inheritdoc/>
    public void AdvanceWatermark(string lane, long instance)
    {
        if (lane == SendingLabels.Views)
            _notes.Enqueue(new(MachineClock.Now, instance + 1, HasBegun: true));
        links.AdvanceWatermark(lane, instance);
    }

    /// <inheritdoc/>
    public void SetPrimary(string replica, long view)
    {
        if (Interlocked.Exchange(ref _view, view) != view)
            _notes.Enqueue(new(MachineClock.Now, view, HasBegun: false));
        links.SetPrimary(replica, view);
    }

    /// <inheritdoc/>
    public bool FailsOnlyCalls(string replica) => links.FailsOnlyCalls(replica);

    private async Task SendLaterAsync(Action send)
    {
        if (Delay is var delay && delay > TimeSpan.Zero)
            await Task.Delay(delay);
        send();
    }
}
