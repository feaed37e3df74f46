namespace CretoAkka.TestSupport;

/// <summary>
/// Finds a program in its own output folder. The copy in a test's output folder may lack assemblies that the test gets
/// from a shared framework.
/// </summary>
internal static class BuildOutput
{
    /// <summary>Returns the assembly of a project, in the configuration of the running test.</summary>
    /// <param name="project">The project's folder, relative to <c>src</c>.</param>
    public static string Of(string project)
    {
        var own = new DirectoryInfo(AppContext.BaseDirectory);
        return WorkingCopy.PathOf($"src/{project}/bin/{own.Parent!.Name}/{own.Name}/{Path.GetFileName(project)}.dll");
    }
}
