namespace CretoAkka.Repository.Tests;

/// <summary>Each library lists its public API in files, which the compiler compares with the code.</summary>
public sealed class PublicApiTests
{
    private const string Header = "#nullable enable";

    // The node is a tool, and the templates have no assembly.
    private static readonly string[] NotFrozen = ["CretoAkka.Node", "CretoAkka.Templates"];

    public static TheoryData<string> Libraries => [.. Names];

    private static IEnumerable<string> Names => WorkingCopy.FilesIn("src", ".csproj")
        .Where(path => path.Count(c => c == '/') == 2)
        .Select(path => path.Split('/')[1])
        .Except(NotFrozen, StringComparer.Ordinal);

    [Theory]
    [MemberData(nameof(Libraries))]
    public void A_library_says_what_is_public_once_and_in_order(string library)
    {
        var lines = WorkingCopy.Read($"src/{library}/PublicAPI.Shipped.txt").TrimEnd('\n').Split('\n');
        var unshipped = WorkingCopy.Read($"src/{library}/PublicAPI.Unshipped.txt");

        Assert.Equal(Header, lines[0]);
        Assert.True(lines.Length > 1 || unshipped.Trim() != Header, $"src/{library} names nothing that is public.");
        Assert.Equal(lines[1..].Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal), lines[1..]);
        Assert.StartsWith(Header, unshipped, StringComparison.Ordinal);
    }

    [Fact]
    public void There_are_libraries_to_look_at() => Assert.Superset(
        new HashSet<string> { "CretoAkka", "CretoAkka.Core", "CretoAkka.Testing" }, Names.ToHashSet());
}
