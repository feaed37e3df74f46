using Akka.Actor;
using CretoAkka.AkkaInternals;

namespace CretoAkka.Configuration;

/// <summary>
/// The Akka settings that the circuits need. They come from <c>reference.conf</c>; the configuration of the application
/// overrides them.
/// </summary>
internal static class AkkaDefaults
{
    /// <summary>The key of the phases of a coordinated shutdown.</summary>
    public const string Phases = "akka.coordinated-shutdown.phases";

    /// <summary>The name of the shutdown phase that sends the remaining queued messages.</summary>
    public const string FlushPhase = "creto-flush";

    /// <summary>Adds the settings as a fallback to the configuration of a running actor system.</summary>
    /// <remarks>
    /// The library's serializer is added through the configuration, not in code. Akka recreates all serializers from
    /// the configuration whenever an extension such as Akka.Persistence adds its own, and would lose a serializer that
    /// was added in code. This method preserves the serializers that the application has added in code.
    /// </remarks>
    public static void Inject(ExtendedActorSystem system)
    {
        // akka.remote is left out, because its settings have no effect once the actor system has started.
        var defaults = CretoConfiguration.Reference.ToConfigOf("akka.actor", "akka.coordinated-shutdown");
        SerializerTables.KeepDuring(system, () => system.Settings.InjectTopLevelFallback(defaults));
    }
}
