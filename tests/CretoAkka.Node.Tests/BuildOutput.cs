namespace CretoAkka.Node.Tests;

/// <summary>
/// Finds programs in their own output folders. The copy beside a test may lack assemblies that the test gets from a
/// shared framework.
/// </summary>
internal static class BuildOutput
{
    /// <summary>Returns the assembly of a project, in the configuration of the running test.</summary>
    /// <param name="project">The folder of the project below <c>src</c>, which ends with its name.</param>
    public static string Of(string project)
    {
        var own = new DirectoryInfo(AppContext.BaseDirectory);
        var root = own;
        while (!File.Exists(Path.Combine(root.FullName, "CretoAkka.sln")))
            root = root.Parent!;
        return Path.Combine(root.FullName, "src", project, "bin", own.Parent!.Name, own.Name, $"{Path.GetFileName(project)}.dll");
    }
}
