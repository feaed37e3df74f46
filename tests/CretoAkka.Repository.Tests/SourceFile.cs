using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace CretoAkka.Repository.Tests;

/// <summary>A parsed C# file, with the properties that the repository tests check.</summary>
internal sealed class SourceFile(string path, string text)
{
    private readonly CompilationUnitSyntax _tree = CSharpSyntaxTree.ParseText(text).GetCompilationUnitRoot();

    /// <summary>Reads the C# sources of the product and of its tests.</summary>
    public static IEnumerable<SourceFile> All() => WorkingCopy.FilesIn("src", ".cs")
        .Concat(WorkingCopy.FilesIn("tests", ".cs"))
        .Select(file => new SourceFile(file, WorkingCopy.Read(file)));

    /// <summary>The path from the repository root: <c>src/Project/Folder/File.cs</c>.</summary>
    public string Path { get; } = path;

    /// <summary>The name of its project, and so of its root namespace.</summary>
    public string Project => Folders[0];

    /// <summary>The namespace that matches the file's folder.</summary>
    public string FolderNamespace => string.Join('.', Folders);

    /// <summary>Its top folder within the project, with the next one if that only groups. Empty if none.</summary>
    public string Layer => Path.Split('/')[2..^1] switch
    {
        [("Actors" or "Link") and var group, var folder, ..] => $"{group}/{folder}",
        [] or ["Node"] => "",
        [var folder, ..] => folder,
    };

    // From the project's folder down, without the folders that only group projects or layers.
    private string[] Folders => Path.Split('/')[1..^1] switch
    {
        ["demo" or "samples", .. var rest] => rest,
        [("CretoAkka" or "CretoAkka.Tests") and var project, "Node" or "Actors" or "Link" or "Breaker", .. var rest] =>
            [project, .. rest],
        ["CretoAkka.Optional.Tests" or "CretoAkka.Demo.Tests", var package, .. var rest] =>
            [$"CretoAkka.{package}.Tests", .. rest],
        var all => all,
    };

    /// <summary>The namespaces that it declares; none for a file of top-level statements or attributes.</summary>
    public IEnumerable<string> Namespaces =>
        _tree.DescendantNodes().OfType<BaseNamespaceDeclarationSyntax>().Select(n => n.Name.ToString());

    /// <summary>Whether a type is in the global namespace. Files with top-level statements are exempt.</summary>
    public bool HasGlobalType => !_tree.Members.Any(m => m is GlobalStatementSyntax)
        && _tree.Members.Any(m => m is BaseTypeDeclarationSyntax or DelegateDeclarationSyntax);

    /// <summary>The full names of the types that it declares, without nested ones.</summary>
    public IEnumerable<string> Types =>
        from space in _tree.Members.OfType<BaseNamespaceDeclarationSyntax>()
        from type in space.Members.OfType<BaseTypeDeclarationSyntax>()
        select $"{space.Name}.{type.Identifier.Text}";

    /// <summary>The full names of the types that it declares as <c>partial</c>.</summary>
    public IEnumerable<string> PartialTypes => _tree.DescendantNodes()
        .OfType<TypeDeclarationSyntax>()
        .Where(type => type.Modifiers.Any(SyntaxKind.PartialKeyword))
        .Select(type => $"{FolderNamespace}.{type.Identifier.Text}");

    /// <summary>The constants that it declares, as <c>Type.Name</c>.</summary>
    public IEnumerable<string> Constants =>
        from type in _tree.DescendantNodes().OfType<TypeDeclarationSyntax>()
        from member in type.Members.OfType<FieldDeclarationSyntax>()
        where member.Modifiers.Any(SyntaxKind.ConstKeyword)
        from constant in member.Declaration.Variables
        select $"{type.Identifier.Text}.{constant.Identifier.Text}";

    /// <summary>The members that it uses, as <c>Owner.Name</c>.</summary>
    public IEnumerable<string> UsedMembers => _tree.DescendantNodes()
        .OfType<MemberAccessExpressionSyntax>()
        .Select(m => $"{Last(m.Expression)}.{m.Name.Identifier.Text}");

    /// <summary>The line numbers of calls that sleep, delay, or wait for the tick of a timer.</summary>
    public IEnumerable<int> TimedWaits => _tree.DescendantNodes()
        .OfType<MemberAccessExpressionSyntax>()
        .Where(m => (Last(m.Expression), m.Name.Identifier.Text)
            is ("Thread", "Sleep") or ("Task", "Delay") or (_, "WaitForNextTickAsync"))
        .Select(m => m.GetLocation().GetLineSpan().StartLinePosition.Line + 1);

    private static string Last(ExpressionSyntax expression) => expression switch
    {
        MemberAccessExpressionSyntax member => member.Name.Identifier.Text,
        _ => expression.ToString(),
    };
}
