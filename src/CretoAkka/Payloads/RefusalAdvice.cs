using System.Text.Json;
using Akka.Actor;

namespace CretoAkka.Payloads;

/// <summary>
/// Explains why a message is refused, and names the next step: to remove its flaws, or else to register its types.
/// Thread-safe.
/// </summary>
internal sealed class RefusalAdvice(MessageFormats formats, bool trustsPeers)
{
    /// <summary>Returns the sentences for a message that could not be written.</summary>
    public string Explain(object payload)
    {
        var message = CompilerLists.Replace(NestedMessage.ContentOf(payload) ?? payload);
        var type = message.GetType();
        if (!MessageTable.MayLeaveNode(type))
        {
            var marker = message is IPossiblyHarmful
                ? nameof(IPossiblyHarmful)
                : nameof(INoSerializationVerificationNeeded);
            return $"{TypeNames.Of(type)} stays on its node: it is an {marker}.";
        }
        return Explain(type, ObstaclesOf(type, message)) ?? $"{TypeNames.Of(type)} cannot be serialized.";
    }

    /// <summary>Returns false if JSON would change a message, and Akka's serializer does not do better.</summary>
    public bool MayFallBack(object payload, Func<object?> readBack)
    {
        var message = NestedMessage.ContentOf(payload)!;
        var flaws = ObstaclesOf(message.GetType(), message).Flaws;
        return !flaws.Exists(flaw => flaw.DefeatsAkka) || (!flaws.Contains(Flaw.LostComparer)
            && readBack() is { } copy && StateComparer.AreEqual(payload, copy, out _));
    }

    /// <summary>Returns the sentences for a type of which no message can be written, or null for any other.</summary>
    public string? ExplainType(Type type) => Explain(type, ObstaclesOf(type, message: null));

    private string? Explain(Type type, Obstacles obstacles)
    {
        if (obstacles.IsEmpty)
            return null;
        if (obstacles.Flaws.IsEmpty)
            obstacles = obstacles with { Flaws = [.. obstacles.Unregistered.Select(WhyNotRegistered).OfType<Flaw>()] };
        var (reason, remedy) = obstacles.Flaws.IsEmpty
            ? (WhyUnknown(obstacles), $"{SettingFor(obstacles)}call {obstacles.Registrations} on all nodes")
            : (obstacles.Reasons, FixesOf(obstacles) ?? SerializerFor(type));
        var text = $"{TypeNames.Of(type)} cannot be sent, because {reason}. To send it, {remedy}.";
        return trustsPeers || AkkaJsonWriter.Loses(type) || obstacles.Flaws.Exists(flaw => flaw.DefeatsAkka)
            ? text
            : $"{text} Or, if plain Akka.Remote carries it and no peer lies, set {PayloadCodec.TrustKey} = on, on all "
                + "nodes.";
    }

    private string WhyUnknown(Obstacles obstacles) =>
        obstacles.Unregistered.Exists(formats.Json.Table.IsUnregisteredClass)
            ? "a node with keys, untrusted mode, the filter or connections of its own admits only registered classes"
            : "a registration is missing";

    private Flaw? WhyNotRegistered(Type type) =>
        IsUnnamed(type) ? new($"a registration cannot name {TypeNames.Of(type)}", "use a record instead")
        : formats.Json.Table.With(type).Contains(type) ? null
        : new($"a known type of another assembly is also named {TypeNames.Of(type)}");

    // The compiler starts a name with '<' so that no code can use it.
    private static bool IsUnnamed(Type type) => type switch
    {
        { HasElementType: true } => IsUnnamed(type.GetElementType()!),
        { IsConstructedGenericType: true } =>
            IsUnnamed(type.GetGenericTypeDefinition()) || type.GenericTypeArguments.Any(IsUnnamed),
        _ => type.ToString().Contains('<', StringComparison.Ordinal)
            || (!type.IsVisible && MemberTypes.IsOfFramework(type)),
    };

    private string SerializerFor(Type type)
    {
        const string Bind = "name a serializer for it in akka.actor.serialization-bindings on all nodes";
        if (MemberTypes.ItemOf(type) is { } item && !MemberTypes.IsValue(item) && formats.Serializers.CanWrite(item))
            return "send its elements one by one, or inside a message that has a serializer";
        return IsUnnamed(type) ? $"use a type of your own instead, and {Bind}" : Bind;
    }

    private static string? FixesOf(Obstacles obstacles) => obstacles.Flaws.TrueForAll(flaw => flaw.Fix is not null)
        ? string.Join(", and ", obstacles.Flaws.Select(flaw => flaw.Fix).Distinct(StringComparer.Ordinal))
        : null;

    // Returns the setting as an alternative, if it admits all the missing types.
    private string SettingFor(Obstacles obstacles)
    {
        var missing = obstacles.Unregistered;
        var names = missing.Select(type => $"\"{type.Assembly.GetName().Name}\"").Distinct(StringComparer.Ordinal);
        return !missing.Exists(MemberTypes.IsOfFramework)
            && missing.TrueForAll(formats.Json.Table.WouldAdmitWithAssembly)
            ? $"add {string.Join(" and ", names)} to the list creto.session.messages, or "
            : "";
    }

    private Obstacles ObstaclesOf(Type type, object? message)
    {
        var shape = formats.Json.Inspect(type);
        try
        {
            LazySequences.ThrowFailure();
            if (shape.Obstacles.IsEmpty && message is not null)
                MessageJson.Write(message, shape);
            return shape.Obstacles;
        }
        catch (ObstacleException e)
        {
            return e.Obstacles;
        }
        catch (JsonException e) when (e.Message.Contains("nullability", StringComparison.Ordinal))
        {
            return Obstacles.None.With(Flaw.OfNull($"the field '{e.Path?.TrimStart('$', '.')}'"));
        }
        catch (JsonException e)
        {
            return Obstacles.None.With(new Flaw($"System.Text.Json refuses it: {e.Message.TrimEnd('.')}"));
        }
    }
}
