using System.Reflection;

namespace CretoAkka.Payloads;

/// <summary>Finds a type by its name in the assemblies of this program, loaded or not. Thread-safe.</summary>
internal static class ProgramTypes
{
    private static readonly Lazy<Assembly?>[] Shipped =
    [
        .. (AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES") as string ?? "")
            .Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
            .OrderBy(static path => !path.StartsWith(AppContext.BaseDirectory, StringComparison.Ordinal))
            .Select(static path => new Lazy<Assembly?>(() => TryLoad(path))),
    ];

    /// <summary>Returns the type with a full name that names no assembly, or null.</summary>
    public static Type? Find(string name) => Type.GetType(name, null, static (_, part, _) =>
        AppDomain.CurrentDomain.GetAssemblies().Concat(Shipped.Select(static assembly => assembly.Value))
            .Select(assembly => assembly?.GetType(part))
            .FirstOrDefault(static type => type is not null));

    private static Assembly? TryLoad(string path)
    {
        try
        {
            return Assembly.Load(Path.GetFileNameWithoutExtension(path));
        }
        catch (Exception e) when (e is IOException or BadImageFormatException)
        {
            return null; // It is not meant for this platform, or was left out.
        }
    }
}
