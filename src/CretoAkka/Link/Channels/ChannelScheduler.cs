using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Event;
using static CretoAkka.Sessions.ChannelProtocol;

namespace CretoAkka.Channels;

/// <summary>Wakes a circuit's actor for its next flush, and at its next deadline. Used only by that actor.</summary>
[SuppressMessage("Design", "CA1001", Justification = "It outlives its actor, which calls CancelTimer when it stops.")]
internal sealed class ChannelScheduler(IActorContext context, SendQueue queue, Action flushAck)
{
    private WakeUp? _timer;

    public bool IsFlushScheduled { get; private set; }

    /// <summary>The flush follows the application's turn in the mailbox, so its messages share frames.</summary>
    public void ScheduleFlush()
    {
        if (IsFlushScheduled)
            return;
        IsFlushScheduled = true;
        context.Self.Tell(Due.Flush);
    }

    public void SetTimer(TimeSpan? at, TimeSpan now)
    {
        _timer ??= new(
            context.System, TimeProvider.System, new TimerReceiver(context.Self, queue, flushAck), Due.Timer);
        _timer.Set(at, now);
    }

    public void Handle(Due due)
    {
        if (due == Due.Flush)
            IsFlushScheduled = false;
        else
            _timer?.Reset();
    }

    public void CancelTimer()
    {
        _timer?.Dispose();
        _timer = null;
    }

    /// <summary>The message that wakes the actor.</summary>
    public sealed class Due : IChannelMessage, IDeadLetterSuppression
    {
        public static readonly Due Flush = new();
        public static readonly Due Timer = new();
    }
}
