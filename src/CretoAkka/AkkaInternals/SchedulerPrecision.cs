using Akka.Actor;

namespace CretoAkka.AkkaInternals;

/// <summary>Knows how punctual the timers of an actor system are.</summary>
internal static class SchedulerPrecision
{
    /// <summary>Returns how late a timer may fire on a machine that is not overloaded.</summary>
    /// <remarks>Akka's own scheduler fires up to two ticks late. Of any other, only the tick is known.</remarks>
    public static TimeSpan MaxLateness(ActorSystem system) =>
        system.Settings.Config.GetTimeSpan("akka.scheduler.tick-duration")
        * (system.Scheduler is HashedWheelTimerScheduler ? 2 : 1);
}
