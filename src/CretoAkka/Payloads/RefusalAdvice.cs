using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Akka.Actor;

namespace CretoAkka.Payloads;

/// <summary>
/// Explains why a message is refused, with only the advice that works for it. To be sure that registering helps, it
/// writes the message with a copy of the table in which the missing types are registered. Thread-safe.
/// </summary>
internal sealed class RefusalAdvice(MessageFormats formats, bool trustsPeers)
{
    // For each table, the copy that each refused type needs. Creating a copy takes milliseconds.
    private readonly ConditionalWeakTable<MessageJson, ConcurrentDictionary<Type, Trial>> _trials = [];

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

    /// <summary>Returns the sentences for a type of which no message can be written, or null for any other.</summary>
    public string? ExplainType(Type type) => Explain(type, ObstaclesOf(type, message: null));

    private string? Explain(Type type, Obstacles obstacles)
    {
        if (obstacles.IsEmpty)
            return null;
        obstacles = WithoutUnnamedTypes(AfterReplacingCollections(type, obstacles));
        var reason = obstacles.Flaws.IsEmpty ? WhyUnknown(obstacles) : obstacles.Reasons;
        var remedy = obstacles.Flaws.Exists(flaw => flaw.Fix is null) ? SerializerFor(type) : StepsFor(obstacles);
        var text = $"{TypeNames.Of(type)} cannot be sent, because {reason}. To send it, {remedy}.";
        return !trustsPeers && !obstacles.Flaws.Exists(flaw => flaw.DefeatsAkka) && CanAkkaCarry(type)
            ? $"{text} Or, if no peer lies, set {PayloadCodec.TrustKey} = on, on all nodes."
            : text;
    }

    private string WhyUnknown(Obstacles obstacles) =>
        obstacles.Unregistered.Exists(formats.Json.Table.IsUnregisteredClass)
            ? "a node with keys, untrusted mode, the filter or connections of its own admits only registered classes"
            : "a registration is missing";

    // An array in place of a collection changes every type that has the collection in its name, and the new types are
    // the ones to register.
    private Obstacles AfterReplacingCollections(Type type, Obstacles obstacles)
    {
        var collections = obstacles.Flaws.Select(flaw => flaw.Collection).OfType<Type>().ToImmutableHashSet();
        if (collections.IsEmpty)
            return obstacles;
        try
        {
            var changed = WithArrays(type, collections);
            var missing = changed == type ? obstacles.Unregistered : ObstaclesOf(changed, message: null).Unregistered;
            return obstacles with { Unregistered = [.. missing.Select(one => WithArrays(one, collections))] };
        }
        catch (ArgumentException)
        {
            return obstacles.With(new Flaw("no array can take the place of that collection"));
        }
    }

    // Throws an ArgumentException if a collection contains itself, or if an array violates a generic constraint.
    private static Type WithArrays(Type type, ImmutableHashSet<Type> collections, int depth = 0)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(depth, MessageJson.MaxDepth);
        if (type.IsSZArray || collections.Contains(type))
            return Inner(MemberTypes.ElementOf(type) ?? MemberTypes.ItemOf(type)!).MakeArrayType();
        return type.IsConstructedGenericType
            ? type.GetGenericTypeDefinition().MakeGenericType([.. type.GenericTypeArguments.Select(Inner)])
            : type;

        Type Inner(Type inner) => WithArrays(inner, collections, depth + 1);
    }

    private static Obstacles WithoutUnnamedTypes(Obstacles obstacles) =>
        obstacles.Unregistered.Find(IsUnnamed) is { } unnamed
        && obstacles.Flaws.TrueForAll(flaw => flaw.Fix is not null)
            ? new Obstacles(obstacles.Flaws, obstacles.Unregistered.RemoveAll(IsUnnamed)).With(new Flaw(
                $"a registration cannot name {TypeNames.Of(unnamed)}",
                "use a record instead, and register the new types on all nodes"))
            : obstacles;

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

    private string StepsFor(Obstacles obstacles)
    {
        var steps = obstacles.Flaws.Select(flaw => flaw.Fix!).Distinct(StringComparer.Ordinal);
        if (!obstacles.Unregistered.IsEmpty)
            steps = steps.Append($"{SettingFor(obstacles.Unregistered)}call {obstacles.Registrations} on all nodes");
        return string.Join(", and ", steps);
    }

    // Returns the setting as an alternative, if it admits all the missing types.
    private string SettingFor(ImmutableList<Type> missing)
    {
        if (missing.Exists(MemberTypes.IsOfFramework))
            return "";
        var table = formats.Json.Table;
        var names = missing.Select(type => $"\"{type.Assembly.GetName().Name}\"").Distinct(StringComparer.Ordinal);
        return missing.TrueForAll(table.WouldAdmitWithAssembly)
            ? $"add {string.Join(" and ", names)} to the list creto.session.messages, or "
            : "";
    }

    private bool CanAkkaCarry(Type type) =>
        formats.Serializers.PeekAkkaSerializerOf(type) is { } serializer && AkkaJsonRules.CanCarry(serializer, type);

    // Each round registers at least one more type, until the message is written or has a flaw.
    private Obstacles ObstaclesOf(Type type, object? message)
    {
        var json = formats.Json;
        var trials = _trials.GetOrCreateValue(json);
        var trial = trials.GetValueOrDefault(type) ?? new(json, Obstacles.None);
        while (true)
        {
            var found = TryWrite(trial.Json, type, message);
            if (found.IsEmpty || !found.Flaws.IsEmpty)
                return trial.Added.With(found);
            var table = trial.Json.Table.With(found.Unregistered);
            if (found.Unregistered.Find(added => !table.Contains(added)) is { } hidden)
                return found.With(new Flaw($"a known type of another assembly is also named {TypeNames.Of(hidden)}"));
            trials[type] = trial = new(new(table), trial.Added.With(found));
        }
    }

    private static Obstacles TryWrite(MessageJson json, Type type, object? message)
    {
        var shape = json.Inspect(type);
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

    private sealed record Trial(MessageJson Json, Obstacles Added);
}
