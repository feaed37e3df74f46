using System.Collections;
using System.Reflection;
using Akka.Actor;

namespace CretoAkka.AkkaInternals;

/// <summary>Changes the order of the phases of a coordinated shutdown, which Akka fixes when it creates it.</summary>
/// <remarks>
/// No public member can do that. A task in the application's last phase would run beside the tasks of that phase, not
/// after them, and a task in the phase that stops the actor system would begin too late.
/// </remarks>
internal static class ShutdownOrder
{
    private const BindingFlags Hidden = BindingFlags.Instance | BindingFlags.NonPublic;
    private const string Last = CoordinatedShutdown.PhaseActorSystemTerminate;

    /// <summary>
    /// Makes a phase the last one before the actor system stops. An unknown phase is added, with the timeout of the
    /// phase that stops the actor system.
    /// </summary>
    /// <returns>False if this version of Akka keeps its phases in another way. Nothing has changed then.</returns>
    public static bool TryPlaceLast(CoordinatedShutdown shutdown, string phase)
    {
        var type = typeof(CoordinatedShutdown);
        if (type.GetField("OrderedPhases", Hidden)?.GetValue(shutdown) is not List<string> order
            || type.GetField("_knownPhases", Hidden)?.GetValue(shutdown) is not HashSet<string> known
            || type.GetProperty("Phases", Hidden)?.GetValue(shutdown) is not IDictionary phases
            || !phases.Contains(Last))
            return false;
        phases[phase] ??= phases[Last];
        known.Add(phase);
        order.Remove(phase);
        order.Insert(order.IndexOf(Last), phase);
        return true;
    }
}
