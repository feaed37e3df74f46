using System.Collections.Immutable;
using System.Reflection;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace CretoAkka.Repository.Tests.Documents;

/// <summary>An example in C#, compiled as a reader would: against the real assemblies, with implicit usings.</summary>
internal sealed class Snippet
{
    // Usings and declarations that an example may assume the reader already has.
    private const string ReadersOwn = """
        global using System;
        global using System.Collections.Generic;
        global using System.IO;
        global using System.Linq;
        global using System.Net.Http;
        global using System.Threading;
        global using System.Threading.Tasks;
        global using static ReadersOwn;

        internal static class ReadersOwn
        {
            public static readonly Akka.Actor.ActorSystem system = null!;
            public static readonly CretoAkka.PeerCircuits circuits = null!;
            public static readonly CretoAkka.PeerId peer = "node-2";
            public static readonly CancellationToken cancellationToken = default;
            public static ValueTask<Reply> PrepareAsync(CretoAkka.PeerId peer, CancellationToken ct) => default;
            public static bool TryPrepare(CretoAkka.PeerId peer) => true;
            public sealed record Proposal(int Number);
            public sealed record Accepted(int Number);
        }

        internal sealed record Vote(long View, long Number);

        internal sealed record Reply(bool Agreed, bool Stale = false);

        internal sealed class WrongViewException : Exception;
        """;

    // Diagnostics that are harmless in an example, such as unused functions, variables and usings.
    private static readonly string[] Allowed = ["CS8321", "CS0219", "CS8019", "CS1701", "CS1702"];

    private static readonly ImmutableArray<MetadataReference> References =
    [
        .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!)
            .Split(Path.PathSeparator)
            .Where(File.Exists)
            .Select(path => MetadataReference.CreateFromFile(path)),
    ];

    private readonly CSharpCompilation _compilation;

    public Snippet(string code, string path = "", string earlierFile = "")
    {
        var options = new CSharpParseOptions(LanguageVersion.CSharp15);
        var tree = CSharpSyntaxTree.ParseText(code, options, path);
        var isProgram = tree.GetCompilationUnitRoot().Members.Any(member => member is GlobalStatementSyntax);
        _compilation = CSharpCompilation.Create(
            "Snippet" + Guid.NewGuid().ToString("N"),
            [
                tree,
                CSharpSyntaxTree.ParseText(ReadersOwn, options, "readers-own.cs"),
                CSharpSyntaxTree.ParseText(earlierFile, options, "earlier-file.cs"),
            ],
            References,
            new CSharpCompilationOptions(
                isProgram ? OutputKind.ConsoleApplication : OutputKind.DynamicallyLinkedLibrary,
                nullableContextOptions: NullableContextOptions.Enable));
    }

    /// <summary>Compiles a code block. The later files of the tutorial also get its replica.</summary>
    public static Snippet Of(Fence fence)
    {
        var replica = Pages.FencesOf(fence.Page).LastOrDefault(other =>
            other.Line < fence.Line && other.Text.StartsWith("// Voting/Replica.cs\n", StringComparison.Ordinal));
        return new(fence.Text, fence.ToString(), replica?.Text ?? "");
    }

    /// <summary>Compiles several examples as one program, which runs their statements in order.</summary>
    public static Snippet Joined(IEnumerable<string> examples)
    {
        var units = examples.Select(code => CSharpSyntaxTree.ParseText(code + "\n").GetCompilationUnitRoot()).ToList();
        var usings = units.SelectMany(unit => unit.Usings).Select(line => line.ToString());
        var members = units.SelectMany(unit => unit.Members).OrderBy(member => member is not GlobalStatementSyntax);
        return new(string.Join('\n', usings.Distinct().Concat(members.Select(member => member.ToFullString()))));
    }

    /// <summary>Returns the compiler's errors and warnings, except the allowed ones.</summary>
    public IEnumerable<string> Faults() =>
        from diagnostic in _compilation.GetDiagnostics()
        where diagnostic.Severity >= DiagnosticSeverity.Warning
            && !Allowed.Contains(diagnostic.Id, StringComparer.Ordinal)
        select diagnostic.ToString();

    /// <summary>Runs the example as a program in a folder.</summary>
    public ChildProcess Start(string folder, params string[] arguments)
    {
        // The program is saved next to this assembly, so that it finds the same dependencies.
        var program = Path.Combine(AppContext.BaseDirectory, $"{_compilation.AssemblyName}.exe");
        var runtime = Path.ChangeExtension(typeof(Snippet).Assembly.Location, "runtimeconfig.json");
        Assert.True(File.Exists(program) || _compilation.Emit(program).Success, string.Join('\n', Faults()));
        return new(
            "dotnet", ["exec", "--runtimeconfig", runtime, program, .. arguments], p => p.WorkingDirectory = folder);
    }

    /// <summary>Returns the example's tests. Each runs on a new instance of its class.</summary>
    public IEnumerable<(string Name, Action Run)> Tests()
    {
        using var image = new MemoryStream();
        Assert.True(_compilation.Emit(image).Success);
        return
            from type in Assembly.Load(image.ToArray()).GetTypes()
            from method in type.GetMethods()
            where method.IsDefined(typeof(FactAttribute))
            select (method.Name, (Action)(() => Run(type, method)));
    }

    private static void Run(Type type, MethodInfo method)
    {
        var test = Activator.CreateInstance(type);
        using var disposable = test as IDisposable;
        var result = method.Invoke(test, BindingFlags.DoNotWrapExceptions, null, null, null);
        (result as Task)?.GetAwaiter().GetResult();
    }
}
