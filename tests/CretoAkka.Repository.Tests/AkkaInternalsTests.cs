using System.Reflection;
using System.Xml.Linq;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace CretoAkka.Repository.Tests;

/// <summary>Limits the use of Akka's internals, which ties the packages to one version of Akka.</summary>
public sealed class AkkaInternalsTests
{
    private const string Folder = "src/CretoAkka/AkkaInternals/";

    // The testing package derives from two of these types, for a released class and for its mailbox executor.
    private static readonly (string Path, string Type)[] Derived =
    [
        ("src/CretoAkka.Testing/RecordingRef.cs", "MinimalActorRef"),
        ("src/CretoAkka.Testing/MailboxExecutor.cs", "ExecutorServiceConfigurator"),
    ];

    [Fact]
    public void Types_that_Akka_marks_as_internal_are_used_in_one_folder_only()
    {
        var internals = Assembly.Load("Akka").GetExportedTypes()
            .Where(type => !type.IsNested)
            .Where(type => type.CustomAttributes.Any(mark => mark.AttributeType.Name == "InternalApiAttribute"))
            .ToLookup(type => type.Name, type => $"using {type.Namespace};");
        var uses = (
            from path in WorkingCopy.FilesIn("src", ".cs")
            let text = WorkingCopy.Read(path)
            from name in CSharpSyntaxTree.ParseText(text).GetRoot().DescendantNodes().OfType<IdentifierNameSyntax>()
            where internals[name.Identifier.Text].Any(import => text.Contains(import, StringComparison.Ordinal))
            select (Path: path, Type: name.Identifier.Text)).Distinct().ToList();

        Assert.Contains(($"{Folder}DirectActorRef.cs", "MinimalActorRef"), uses);
        Expect.None(
            from use in uses.Except(Derived)
            where !use.Path.StartsWith(Folder, StringComparison.Ordinal)
            select $"{use.Path} uses {use.Type}, which belongs in {Folder}.");
    }

    [Fact]
    public void Packages_accept_only_the_minor_version_of_Akka_that_is_tested()
    {
        var packages = XDocument.Parse(WorkingCopy.Read("src/Directory.Packages.props"));
        var versions = packages.Descendants("PackageVersion").ToDictionary(
            package => (string)package.Attribute("Include")!, package => (string)package.Attribute("Version")!);

        // Dependabot raises the lower bound to try a new patch release.
        Assert.All(
            ["Akka", "Akka.Remote", "Akka.Cluster", "Akka.Persistence", "Akka.Hosting", "Akka.TestKit"],
            package => Assert.Matches(
                @"^\[1\.5\.\d+, 1\.5\.9999\]$", packages.Descendants(versions[package][2..^1]).Single().Value));
    }
}
