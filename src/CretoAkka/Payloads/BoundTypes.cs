using System.Collections.Frozen;
using System.Reflection;
using System.Reflection.Metadata;
using Akka.Util;

namespace CretoAkka.Payloads;

/// <summary>
/// Finds the type that a manifest names, among the types that a serializer is bound to. The name comes from a peer, so
/// it is looked up only in the assemblies of this program, and the lookup runs no code of the type.
/// </summary>
internal static class BoundTypes
{
    private static readonly FrozenSet<string> Deployed = $"{AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")}"
        .Split(Path.PathSeparator)
        .Select(path => Path.GetFileNameWithoutExtension(path))
        .ToFrozenSet(StringComparer.Ordinal);

    /// <summary>
    /// Returns the type that the manifest names, if that type is in <paramref name="bound"/> or derives from a type in
    /// it. Otherwise returns null.
    /// </summary>
    public static Type? Find(string manifest, Type[] bound)
    {
        if (bound.Length == 0 || !TypeName.TryParse(manifest, out var name))
            return null;
        // The runtime never frees a generic or array type that it has constructed, so a peer could fill the memory with
        // them. Check the generic definition before constructing anything.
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
