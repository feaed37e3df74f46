using Akka.Actor;
using CretoAkka.Configuration;
using CretoAkka.Gates;
using CretoAkka.Payloads;

namespace CretoAkka.Latency;

/// <summary>Reads the new latencies of all peers at each tick, and updates their timeouts.</summary>
/// <remarks>
/// The scheduler's callback sends a tick only if there is something to recompute. Otherwise every tick would wake a
/// thread to run the actor, which would be the main cost of an idle node.
/// </remarks>
internal sealed class LatencyActor : ReceiveActor
{
    private readonly PeerTimeouts _timeouts = new();
    private ICancelable? _ticks;
    private TimeSpan _tick;

    /// <summary>Creates the actor.</summary>
    public static Props Props(TimeSpan tick) => Akka.Actor.Props.Create(() => new LatencyActor(tick));

    /// <summary>For <see cref="Props"/> only.</summary>
    public LatencyActor(TimeSpan tick)
    {
        Receive<Track>(m => OnTrack(m.Gate));
        Receive<Forget>(m => _timeouts.Remove(m.Peer));
        Receive<ResetLatencies>(m => _timeouts.BeginIncarnation(m.Peer));
        Receive<Tick>(_ => _timeouts.Recompute());
        Schedule(tick);
    }

    /// <summary>
    /// Returns how often a peer with these settings needs its timeout recomputed: a fraction of the shortest timeout
    /// that the settings allow.
    /// </summary>
    public static TimeSpan TickOf(PeerSettings settings) =>
        (settings.AdaptiveTimeout?.MinTimeout ?? settings.RequestTimeout) / NodeClock.TicksPerTimeout;

    /// <inheritdoc/>
    protected override void PostStop() => _ticks?.Cancel();

    private void OnTrack(CircuitGate gate)
    {
        _timeouts.Track(gate);
        if (TickOf(gate.Peer.Settings) is var tick && tick < _tick)
            Schedule(tick);
    }

    private void Schedule(TimeSpan tick)
    {
        _ticks?.Cancel();
        var (self, timeouts) = (Self, _timeouts);
        _tick = tick;
        _ticks = Context.System.Scheduler.Advanced.ScheduleRepeatedlyCancelable(tick, tick, () =>
        {
            if (timeouts.IsDue)
                self.Tell(new Tick(), ActorRefs.NoSender);
        });
    }

    /// <summary>A peer was added, or its settings changed.</summary>
    internal sealed record Track(CircuitGate Gate) : ILocalMessage;

    /// <summary>A peer was removed.</summary>
    internal sealed record Forget(PeerId Peer) : ILocalMessage;

    /// <summary>The peer has restarted, has recovered from an outage, or is past a slow start.</summary>
    internal sealed record ResetLatencies(PeerId Peer) : ILocalMessage;

    private sealed record Tick : ILocalMessage;
}
