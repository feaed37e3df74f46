using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace CretoAkka.Repository.Tests;

/// <summary>
/// Checks logging calls. A peer's name must be passed as a value: inside the template, it would be parsed for holes.
/// </summary>
internal static partial class LogCalls
{
    private const int PatienceMilliseconds = 10_000;

    private static readonly string[] Levels = ["Debug", "Info", "Information", "Warning", "Error", "Fatal"];

    /// <summary>Counts the logging calls in a source file.</summary>
    public static int Count(string source) => Calls(source).Count();

    /// <summary>Describes each faulty logging call in a source file.</summary>
    public static IEnumerable<string> Faults(string path, string source)
    {
        foreach (var call in Calls(source))
        {
            if (FaultOf([.. call.ArgumentList.Arguments.Select(a => a.Expression)]) is { } fault)
                yield return Sentence($"{path}:{LineOf(call)} {fault}");
        }
        foreach (var made in Nodes(source).OfType<ObjectCreationExpressionSyntax>().Where(IsLogEvent))
            yield return Sentence($"{path}:{LineOf(made)} makes an event of the log itself; call a logging adapter.");
    }

    // A call without arguments configures a logger, and logs nothing.
    private static IEnumerable<InvocationExpressionSyntax> Calls(string source) =>
        from call in Nodes(source).OfType<InvocationExpressionSyntax>()
        where call.ArgumentList.Arguments.Count > 0
        where call.Expression is MemberAccessExpressionSyntax or MemberBindingExpressionSyntax
        where Levels.Contains(NameOf(call.Expression), StringComparer.Ordinal)
        select call;

    private static IEnumerable<SyntaxNode> Nodes(string source) =>
        CSharpSyntaxTree.ParseText(source).GetRoot().DescendantNodes();

    private static string NameOf(ExpressionSyntax called) => called switch
    {
        MemberAccessExpressionSyntax member => member.Name.Identifier.Text,
        MemberBindingExpressionSyntax member => member.Name.Identifier.Text,
        _ => "",
    };

    private static bool IsLogEvent(ObjectCreationExpressionSyntax made) =>
        made.ArgumentList?.Arguments.Count > 2 && Levels.Contains(made.Type.ToString(), StringComparer.Ordinal);

    // An exception argument may precede the template.
    private static string? FaultOf(ExpressionSyntax[] arguments)
    {
        var at = Array.FindIndex(arguments, a => Templates(a) is not null);
        if (at is not (0 or 1))
            return "logs a text that is not written there; write a template and give the rest as values.";
        return Templates(arguments[at])!.Any(template => Hole().Count(template) != arguments.Length - at - 1)
            ? "logs a template whose holes are not named, or not as many as its values."
            : null;
    }

    // Returns the possible values of an expression built from string literals, or null for any other expression.
    private static string[]? Templates(ExpressionSyntax expression) => expression switch
    {
        LiteralExpressionSyntax literal when literal.IsKind(SyntaxKind.StringLiteralExpression) =>
            [literal.Token.ValueText],
        ParenthesizedExpressionSyntax inner => Templates(inner.Expression),
        BinaryExpressionSyntax sum when Templates(sum.Left) is [var left] && Templates(sum.Right) is [var right] =>
            [left + right],
        ConditionalExpressionSyntax either
            when Templates(either.WhenTrue) is { } one && Templates(either.WhenFalse) is { } other =>
            [.. one, .. other],
        _ => null,
    };

    private static int LineOf(SyntaxNode node) => node.GetLocation().GetLineSpan().StartLinePosition.Line + 1;

    private static string Sentence(FormattableString text) => FormattableString.Invariant(text);

    [GeneratedRegex(@"\{[A-Z][A-Za-z]*(:l)?\}", RegexOptions.ExplicitCapture, PatienceMilliseconds)]
    private static partial Regex Hole();
}
