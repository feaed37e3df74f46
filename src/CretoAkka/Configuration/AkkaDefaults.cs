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

    /// <summary>The name of the phase in which queued messages may still leave.</summary>
    public const string FlushPhase = "creto-flush";

    // Only these sections. Settings of akka.remote have no effect after the actor system has started.
    private static readonly string[] Sections = ["actor", "coordinated-shutdown"];

    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(1);

    /// <summary>Adds the settings below the configuration of a running actor system.</summary>
    /// <remarks>
    /// They are added as configuration and not in code, because Akka creates its serializers again whenever an
    /// extension adds configuration, as Akka.Persistence and Akka.Streams do. The serializers that the application
    /// has added in code are kept.
    /// </remarks>
    /// <param name="system">The actor system.</param>
    /// <param name="flushTimeout">The duration that the phase of the flush must allow.</param>
    public static void Inject(ExtendedActorSystem system, TimeSpan flushTimeout)
    {
        var reference = CretoConfiguration.Reference;
        var timeout = $"{Phases}.{FlushPhase}.timeout";
        if (flushTimeout + Margin > reference.ToConfig().GetTimeSpan(timeout))
        {
            var longer = FormattableString.Invariant($"{(flushTimeout + Margin).TotalMilliseconds:0}ms");
            reference = reference.WithValue(timeout, longer, "creto.session.flush-timeout");
        }
        var config = reference.ToConfig();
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
