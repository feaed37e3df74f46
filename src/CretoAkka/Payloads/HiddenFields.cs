using System.Reflection;
using System.Reflection.Metadata;
using System.Runtime.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace CretoAkka.Payloads;

/// <summary>Finds the fields that a method sets, but that nothing would set on the receiver.</summary>
/// <remarks>
/// The result only leads to a warning. So any bytes of the IL that look like an instruction count, which needs no table
/// of the instructions.
/// </remarks>
internal static class HiddenFields
{
    /// <summary>Returns what to do about a field that does not arrive.</summary>
    public static string FixOf(MemberInfo member) => member switch
    {
        FieldInfo field when IsOfEvent(field) => "mark that event with [field: JsonIgnore]",
        PropertyInfo { SetMethod.IsPublic: true } when !StateFields.IsAutoProperty(member) =>
            "let it only store and return its value, as { get; set; } does, and do the computing in a method",
        _ => "make that field a constructor parameter that is stored unchanged, or mark it with [JsonInclude]"
            + " (with [JsonIgnore], if it is a cache)",
    };

    /// <summary>Returns those fields of a type, including the fields behind its events.</summary>
    public static IEnumerable<FieldInfo> Of(JsonTypeInfo json)
    {
        var members = StateFields.MembersOf(json.Type).Where(one => !MemberTypes.IsOfFramework(one.DeclaringType!));
        var methods = members.OfType<MethodInfo>().ToLookup(IsRunByReceiver);
        var sent = json.Properties.Where(one => one.Get is not null).Select(one => one.AttributeProvider).ToList();
        var constructor = json.ConstructorAttributeProvider as MethodBase;
        var copies = constructor is null ? null : FieldStores.Of(constructor);
        var setters = sent.OfType<PropertyInfo>().Select(one => one.SetMethod);
        var restored = StoredBy([.. methods[true], .. setters, copies is null ? constructor : null])
            .Concat(sent.Select(StateFields.Behind))
            .Concat(copies?.Keys.Where(field => copies[field] != FieldStores.Constant) ?? []);
        var set = StoredBy([.. methods[false].Where(one => !one.IsPrivate || one.IsVirtual)]).Except(restored).ToList();
        return StateFields.Of(json.Type).Where(field => IsOfEvent(field) || set.Contains(field));
    }

    private static bool IsOfEvent(FieldInfo field) => field.DeclaringType!.GetEvent(field.Name) is not null;

    // These are the getters and the hooks.
    private static bool IsRunByReceiver(MethodInfo method) => (method.IsSpecialName && method.GetParameters() is [])
        || method.Name.EndsWith("OnDeserialized", StringComparison.Ordinal)
        || method.IsDefined(typeof(OnDeserializedAttribute));

    // Follows the calls of methods of the same type.
    private static IEnumerable<FieldInfo?> StoredBy(List<MethodBase?> methods)
    {
        for (var next = 0; next < methods.Count; next++)
        {
            var (method, code) = (methods[next], methods[next]?.GetMethodBody()?.GetILAsByteArray() ?? []);
            foreach (var used in code.Select((_, at) => OperandAt(method!, code, at)))
            {
                if (used is FieldInfo)
                    yield return StateFields.Behind(used);
                else if (used is MethodInfo called && !methods.Contains(called)
                    && called.DeclaringType!.IsAssignableFrom(method!.DeclaringType))
                    methods.Add(called);
            }
        }
    }

    private static MemberInfo? OperandAt(MethodBase user, byte[] code, int at)
    {
        try
        {
            return (ILOpCode)code[at] is ILOpCode.Stfld or ILOpCode.Call or ILOpCode.Callvirt && at + 4 < code.Length
                ? user.Module.ResolveMember(
                    BitConverter.ToInt32(code, at + 1), user.DeclaringType!.GenericTypeArguments, [])
                : null;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null; // These bytes are no instruction.
        }
    }
}
