using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;

namespace CretoAkka.Payloads;

/// <summary>
/// Calls the constructor of a struct during deserialization. System.Text.Json only sets the members of an empty struct,
/// so it would ignore the default values of parameters, and members without a setter would stay zero.
/// </summary>
internal sealed class StructConstructor
{
    private readonly ConstructorInfo _constructor;
    private readonly ParameterInfo[] _parameters;

    // The constructor arguments read so far, keyed by the boxed struct that is being deserialized.
    private readonly ConditionalWeakTable<object, object?[]> _arguments = [];

    private StructConstructor(ConstructorInfo constructor) =>
        (_constructor, _parameters) = (constructor, constructor.GetParameters());

    /// <summary>Changes the JSON contract of a struct so that its constructor is used.</summary>
    /// <returns>The action to run after the members of a struct were read, or null if none is needed.</returns>
    public static Action<object>? Apply(JsonTypeInfo type)
    {
        if (type.CreateObject is null)
            return null; // The struct has a [JsonConstructor], which System.Text.Json calls itself.
        var settable = type.Properties.Where(member => member.Set is not null)
            .Select(member => StateFields.Behind(member.AttributeProvider));
        var needsCall = StateFields.Of(type.Type).Except(settable).Any();
        var names = needsCall ? StringComparison.OrdinalIgnoreCase : StringComparison.Ordinal;
        if (PrimaryConstructorOf(type, names) is not { } constructor)
            return null;
        var own = new StructConstructor(constructor);
        var members = Array.ConvertAll(own._parameters, parameter => MemberOf(type, parameter, names)!);
        foreach (var (parameter, member) in own._parameters.Zip(members))
            member.IsRequired |= !parameter.HasDefaultValue;
        if (needsCall)
            return own.CallAfterReading(type, members);
        if (own._parameters.Any(parameter => parameter.HasDefaultValue))
            type.CreateObject = () => constructor.Invoke(own.Defaults());
        return null;
    }

    // Returns the constructor with the most parameters, among those whose parameters all match members.
    private static ConstructorInfo? PrimaryConstructorOf(JsonTypeInfo type, StringComparison names) =>
        type.Type.GetConstructors()
            .Where(constructor => constructor.GetParameters() is { Length: > 0 } parameters
                && parameters.All(parameter => MemberOf(type, parameter, names) is not null))
            .MaxBy(constructor => constructor.GetParameters().Length);

    private static JsonPropertyInfo? MemberOf(JsonTypeInfo type, ParameterInfo parameter, StringComparison names) =>
        type.Properties.FirstOrDefault(member => member is { Get: not null, AttributeProvider: MemberInfo info }
            && string.Equals(info.Name, parameter.Name, names)
            && member.PropertyType == parameter.ParameterType);

    private object?[] Defaults() => Array.ConvertAll(_parameters, one => one.HasDefaultValue ? one.DefaultValue : null);

    private Action<object> CallAfterReading(JsonTypeInfo type, JsonPropertyInfo[] members)
    {
        var others = type.Properties.Where(member => member is { Get: not null, Set: not null }).Except(members)
            .ToArray();
        foreach (var (position, member) in members.Index())
            member.Set = (box, value) => _arguments.GetValue(box, _ => Defaults())[position] = value;
        return box =>
        {
            var values = Array.ConvertAll(others, member => member.Get!(box));
            _constructor.Invoke(box, _arguments.Remove(box, out var read) ? read : Defaults());
            foreach (var (member, value) in others.Zip(values))
                member.Set!(box, value);
        };
    }
}
