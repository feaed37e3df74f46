using Akka.Actor;
using Akka.Actor.Scheduler;

namespace CretoAkka.AkkaInternals;

/// <summary>Recognizes the wrappers in which Akka puts the message of a timer into a mailbox.</summary>
internal static class TimerMessages
{
    /// <summary>Returns the message inside the scheduler's wrapper, or the message itself if it has none.</summary>
    public static object Unwrap(object message) => message is IScheduledTellMsg scheduled ? scheduled.Message : message;

    /// <summary>Returns whether an unwrapped message comes from a named timer of an FSM.</summary>
    public static bool IsOfFsm(object message) =>
        message.GetType() is { Name: "Timer" } type && type.DeclaringType == typeof(FSMBase);
}
