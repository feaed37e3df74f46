using System.Reflection;
using System.Runtime.CompilerServices;

namespace CretoAkka.Payloads;

/// <summary>Finds the fields that a getter may use, also through other methods of its type.</summary>
/// <remarks>
/// Any four bytes of the IL that form a valid token count. That may find too much, which only costs a comparison, but
/// needs no table of the instructions.
/// </remarks>
internal static class FieldReads
{
    // The tables of fields, methods, references to members, and generic methods.
    private static ReadOnlySpan<byte> Tables => [0x04, 0x06, 0x0A, 0x2B];

    /// <summary>Returns whether a property of a type may use one of some fields.</summary>
    public static bool Any(Type type, MemberInfo property, List<FieldInfo> fields)
    {
        var owners = MemberTypes.SupertypesOf(type).Prepend(type).Where(one => !MemberTypes.IsOfRuntime(one)).ToList();
        var seen = new HashSet<(Module, int)>();
        return fields.Count > 0 && Uses((property as PropertyInfo)?.GetMethod);

        bool Uses(MemberInfo? member) => member switch
        {
            FieldInfo field => fields.Exists(field.HasSameMetadataDefinitionAs),
            MethodBase method when IsOwn(method.DeclaringType) && seen.Add((method.Module, method.MetadataToken)) =>
                MembersIn(method).Any(Uses) || Uses(MoveNextOf(method)),
            _ => false,
        };

        // The compiler puts lambdas and iterators into nested types.
        bool IsOwn(Type? owner) =>
            owner is not null && (owners.Exists(owner.HasSameMetadataDefinitionAs) || IsOwn(owner.DeclaringType));
    }

    private static MethodInfo? MoveNextOf(MethodBase method) => method.GetCustomAttribute<StateMachineAttribute>()
        ?.StateMachineType.GetMethod("MoveNext", BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic);

    private static IEnumerable<MemberInfo?> MembersIn(MethodBase method)
    {
        var code = method.GetMethodBody()?.GetILAsByteArray() ?? [];
        return from at in Enumerable.Range(0, Math.Max(0, code.Length - 3))
               where Tables.Contains(code[at + 3])
               select Resolve(method, BitConverter.ToInt32(code, at));
    }

    private static MemberInfo? Resolve(MethodBase user, int token)
    {
        try
        {
            return user.Module.ResolveMember(
                token, user.DeclaringType!.GetGenericArguments(), (user as MethodInfo)?.GetGenericArguments());
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null; // These bytes are no token, or one that belongs to another method.
        }
    }
}
