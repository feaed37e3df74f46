using System.Collections.Frozen;

namespace CretoAkka;

/// <summary>Prints types for people. The names are not used on the wire.</summary>
internal static class TypeNames
{
    private static readonly FrozenDictionary<Type, string> Keywords = new Dictionary<Type, string>
    {
        [typeof(bool)] = "bool",
        [typeof(byte)] = "byte",
        [typeof(sbyte)] = "sbyte",
        [typeof(short)] = "short",
        [typeof(ushort)] = "ushort",
        [typeof(int)] = "int",
        [typeof(uint)] = "uint",
        [typeof(long)] = "long",
        [typeof(ulong)] = "ulong",
        [typeof(nint)] = "nint",
        [typeof(nuint)] = "nuint",
        [typeof(float)] = "float",
        [typeof(double)] = "double",
        [typeof(decimal)] = "decimal",
        [typeof(char)] = "char",
        [typeof(string)] = "string",
        [typeof(object)] = "object",
    }.ToFrozenDictionary();

    /// <summary>
    /// Returns the full name of a type as C# writes it, with its namespace, the types that contain it and its type
    /// arguments: <c>Bank.Protocol.Batch&lt;int[]&gt;</c>.
    /// </summary>
    public static string Of(Type type) => type switch
    {
        _ when Keywords.TryGetValue(type, out var keyword) => keyword,
        { IsGenericParameter: true } => type.Name,
        { IsArray: true } => OfArray(type, ""),
        _ when Nullable.GetUnderlyingType(type) is { } value => Of(value) + "?",
        _ => Qualified(type, type.GetGenericArguments()),
    };

    // C# writes the brackets of the outermost array first, and reflection writes them last.
    private static string OfArray(Type type, string brackets) => type.IsArray
        ? OfArray(type.GetElementType()!, $"{brackets}[{new string(',', type.GetArrayRank() - 1)}]")
        : Of(type) + brackets;

    // The type arguments of a nested type begin with those of the types that contain it.
    private static string Qualified(Type type, Type[] arguments)
    {
        var inherited = type.DeclaringType?.GetGenericArguments().Length ?? 0;
        var scope = type.DeclaringType is { } outer ? Qualified(outer, [.. arguments.Take(inherited)]) : type.Namespace;
        var name = type.Name.Split('`')[0];
        if (arguments.Length > inherited)
            name += $"<{string.Join(", ", arguments.Skip(inherited).Select(Of))}>";
        return scope is null ? name : $"{scope}.{name}";
    }
}
