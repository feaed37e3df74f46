using System.Collections.Frozen;
using System.Reflection;
using System.Reflection.Metadata;
using Akka.Util;

namespace CretoAkka.Payloads;

/// <summary>
/// Finds the type that a manifest names, among those that a serializer is bound to. The name comes from a peer, so it
/// is looked up only in the assemblies of this program, and no code of the type runs.
/// </summary>
internal static class BoundTypes
{
    private static readonly FrozenSet<string> Deployed = $"{AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")}"
        .Split(Path.PathSeparator)
        .Select(path => Path.GetFileNameWithoutExtension(path))
        .ToFrozenSet(StringComparer.Ordinal);

    /// <summary>Returns the type; null if it is none of the bound types and derives from none.</summary>
    public static Type? Find(string manifest, Type[] bound)
    {
        if (bound.Length == 0 || !TypeName.TryParse(manifest, out var name))
            return null;
        // The runtime keeps each generic or array type that it has created, so the definition is checked first.
        var definition = name.IsConstructedGenericType ? name.GetGenericTypeDefinition() : name;
        if (!definition.IsSimple || !IsBound(Load(definition.AssemblyQualifiedName), bound))
            return Array.Find(bound, type => type.TypeQualifiedName() == manifest);
        return Load(manifest) is { ContainsGenericParameters: false } type && IsBound(type, bound) ? type : null;
    }

    private static bool IsBound(Type? type, Type[] bound) => type is not null && bound.Any(type.IsAssignableTo);

    private static Type? Load(string name)
    {
        try
        {
            return Type.GetType(name, AssemblyOf, typeResolver: null, throwOnError: false);
        }
        catch (Exception e) when (e is ArgumentException or IOException or TypeLoadException or BadImageFormatException)
        {
            return null;
        }
    }

    private static Assembly? AssemblyOf(AssemblyName name) =>
        Array.Find(AppDomain.CurrentDomain.GetAssemblies(), loaded => loaded.GetName().Name == name.Name)
        ?? (name.Name is { } simple && Deployed.Contains(simple) ? Assembly.Load(simple) : null);
}
