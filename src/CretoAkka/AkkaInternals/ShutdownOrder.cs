using System.Collections;
using System.Reflection;
using Akka.Actor;
using Akka.Configuration;

namespace CretoAkka.AkkaInternals;

/// <summary>
/// Reorders the phases of a coordinated shutdown. Akka fixes their order when it creates the
/// <see cref="CoordinatedShutdown"/>.
/// </summary>
/// <remarks>
/// Akka has no public API for this. The flush needs a phase of its own, because neither neighbouring phase would do: in
/// the application's last phase, the flush would run concurrently with the application's tasks instead of after them,
/// and in the phase that stops the actor system, the flush would begin too late.
/// </remarks>
internal static class ShutdownOrder
{
    private const BindingFlags Hidden = BindingFlags.Instance | BindingFlags.NonPublic;
    private const string Last = CoordinatedShutdown.PhaseActorSystemTerminate;

    /// <summary>
    /// Moves a phase to just before the phase that stops the actor system. An unknown phase is added first, as the
    /// configuration describes it now.
    /// </summary>
    /// <returns>False if this version of Akka stores its phases differently. Nothing is changed in that case.</returns>
    public static bool TryPlaceLast(CoordinatedShutdown shutdown, string phase)
    {
        var type = typeof(CoordinatedShutdown);
        if (type.GetField("OrderedPhases", Hidden)?.GetValue(shutdown) is not List<string> order
            || type.GetField("_knownPhases", Hidden)?.GetValue(shutdown) is not HashSet<string> known
            || type.GetProperty("Phases", Hidden)?.GetValue(shutdown) is not IDictionary phases
            || ReadPhases(shutdown) is not { } configured)
            return false;
        phases[phase] ??= configured[phase];
        known.Add(phase);
        order.Remove(phase);
        order.Insert(order.IndexOf(Last), phase);
        return true;
    }

    private static IDictionary? ReadPhases(CoordinatedShutdown shutdown) => typeof(CoordinatedShutdown)
        .GetMethod("PhasesFromConfig", BindingFlags.Static | BindingFlags.NonPublic, [typeof(Config)])
        ?.Invoke(null, [shutdown.System.Settings.Config.GetConfig("akka.coordinated-shutdown")]) as IDictionary;
}
