using System.Reflection;
using ArchUnitNET.Fluent.Slices;
using ArchUnitNET.Loader;
using ArchUnitNET.xUnit;

namespace CretoAkka.Repository.Tests;

/// <summary>Checks the direction of dependencies between the folders of a project.</summary>
public sealed class FoldersTests
{
    [Theory]
    [InlineData("CretoAkka.Core")]
    [InlineData("CretoAkka.Pbft")]
    [InlineData("CretoAkka.Simulation")]
    [InlineData("CretoAkka.Dashboard")]
    [InlineData("CretoAkka.Hosting")]
    [InlineData("CretoAkka.Replicas")]
    [InlineData("CretoAkka.Experiments")]
    [InlineData("CretoAkka.Node")]
    public void No_folder_needs_one_that_needs_it(string project) =>
        SliceRuleDefinition.Slices().Matching($"{project}.(*)").Should().BeFreeOfCycles().Check(Load(project));

    // From the bottom to the top. The last layer is the facade, with the folder Node that builds it.
    private static readonly string[] Layers =
    [
        "AkkaInternals", "Names", "Payloads", "Configuration", "Contracts", "Authentication", "Wire", "Metrics",
        "Diagnostics", "Breaker",
        "Link/Logs", "Link/Queues", "Link/References", "Link/Transports", "Link/Sessions", "Link/Channels",
        "Actors/Quorums", "Actors/StandIns", "Actors/Circuits", "Actors/Peers",
        "Calls", "Quorums", "",
    ];

    // The released CretoConfiguration.CreateNode starts the circuits, which in turn read the configuration.
    private static readonly (string, string) KnownCycle =
        ("CretoAkka.Configuration.ListedNode", "CretoAkka.PeerCircuitsProvider");

    // A type's layer comes from its file's path, because Names and Contracts keep their released namespaces.
    [Fact]
    public void A_folder_of_the_library_needs_only_those_below_it()
    {
        var folders = (from file in Library from type in file.Types select (type, file.Layer))
            .Distinct()
            .ToDictionary();
        var uses = (
            from type in Load("CretoAkka").Types
            from dependency in type.Dependencies
            from target in dependency.TargetGenericArguments.Select(a => a.Type).Append(dependency.Target)
            let use = (User: Outermost(type.FullName), Used: Outermost(target.FullName))
            where folders.ContainsKey(use.User) && folders.ContainsKey(use.Used)
            select use).ToHashSet();

        Assert.Equal(Layers.ToHashSet(), folders.Values.ToHashSet());
        Assert.Contains(("CretoAkka.Circuits.CircuitActor", "CretoAkka.Gates.CircuitGate"), uses);
        Assert.True(uses.Remove(KnownCycle), "The cycle is gone, so delete its exception.");
        Expect.None(
            from use in uses
            where Array.IndexOf(Layers, folders[use.User]) < Array.IndexOf(Layers, folders[use.Used])
            select $"{use.User} in '{folders[use.User]}' needs {use.Used} in '{folders[use.Used]}'.");
    }

    // The compiler copies a constant to its users, so the assembly does not show this dependency.
    [Fact]
    public void A_folder_of_the_library_uses_no_constant_from_above()
    {
        var uses = (
            from user in Library
            from name in user.UsedMembers
            join constant in Library.SelectMany(file => file.Constants, (file, name) => (Name: name, file.Layer))
                on name equals constant.Name
            select (User: user, Constant: constant)).ToList();

        Assert.NotEmpty(uses);
        Expect.None(
            from use in uses
            where Array.IndexOf(Layers, use.User.Layer) < Array.IndexOf(Layers, use.Constant.Layer)
            select $"{use.User.Path} needs {use.Constant.Name} in '{use.Constant.Layer}'.");
    }

    private static IEnumerable<SourceFile> Library =>
        WorkingCopy.FilesIn("src/CretoAkka", ".cs").Select(path => new SourceFile(path, WorkingCopy.Read(path)));

    private static string Outermost(string type) => type.Split('+', '`', '&', '[')[0];

    private static ArchUnitNET.Domain.Architecture Load(string project) =>
        new ArchLoader().LoadAssemblies(Assembly.Load(project)).Build();
}
