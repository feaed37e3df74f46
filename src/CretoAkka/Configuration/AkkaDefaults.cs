using Akka.Actor;
using Akka.Configuration;
using Akka.Configuration.Hocon;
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

    // The sections of akka that are injected. akka.remote is left out, because its settings have no effect once the
    // actor system has started.
    private static readonly string[] Sections = ["actor", "coordinated-shutdown"];

    /// <summary>Adds the settings as a fallback to the configuration of a running actor system.</summary>
    /// <remarks>
    /// The library's serializer is added through the configuration, not in code. Akka recreates all serializers from
    /// the configuration whenever an extension such as Akka.Persistence adds its own, and would lose a serializer that
    /// was added in code. This method preserves the serializers that the application has added in code.
    /// </remarks>
    public static void Inject(ExtendedActorSystem system)
    {
        var config = CretoConfiguration.Reference.ToConfig();
        var akka = new HoconObject();
        foreach (var section in Sections)
            akka.Items[section] = config.GetValue($"akka.{section}");
        var root = new HoconObject();
        root.Items["akka"] = ValueOf(akka);
        SerializerTables.KeepDuring(
            system, () => system.Settings.InjectTopLevelFallback(new Config(new HoconRoot(ValueOf(root)))));
    }

    private static HoconValue ValueOf(HoconObject section)
    {
        var value = new HoconValue();
        value.AppendValue(section);
        return value;
    }
}
