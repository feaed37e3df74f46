namespace CretoAkka.Repository.Tests;

public sealed class ProjectReferencesTests
{
    [Fact]
    public void No_project_references_what_the_layers_do_not_allow() =>
        Expect.None(Projects().SelectMany(ProjectReferences.Faults));

    [Fact]
    public void The_projects_are_read_with_their_imports()
    {
        var core = Projects().Single(p => p.Name == "CretoAkka.Core");
        var node = Projects().Single(p => p.Name == "CretoAkka.Node");

        Assert.Empty(core.Projects);
        Assert.Contains("CretoAkka.Replicas", node.Projects);
    }

    private static IEnumerable<ProjectFile> Projects() => WorkingCopy.FilesIn("src", ".csproj")
        .Select(path => ProjectFile.Read(path, file => WorkingCopy.Has(file) ? WorkingCopy.Read(file) : null));
}
