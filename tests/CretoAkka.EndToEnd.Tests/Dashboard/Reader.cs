using System.Text.Json;
using Microsoft.Playwright;

namespace CretoAkka.EndToEnd.Tests.Dashboard;

/// <summary>Chromium's accessibility tree: the page as roles and names, as a screen reader gets it.</summary>
internal sealed class Reader
{
    private readonly Dictionary<string, Node> _nodes;

    private Reader(IEnumerable<Node> nodes) => _nodes = nodes.ToDictionary(node => node.Id, StringComparer.Ordinal);

    /// <summary>The nodes that are not ignored, in the page's order.</summary>
    public IEnumerable<Node> All => Below(_nodes.Values.Single(node => node.Role == "RootWebArea"));

    public static async Task<Reader> OfAsync(IPage page)
    {
        var session = await page.Context.NewCDPSessionAsync(page);
        await session.SendAsync("Accessibility.enable");
        var tree = await session.SendAsync("Accessibility.getFullAXTree");
        await session.DetachAsync();
        return new Reader(tree!.Value.GetProperty("nodes").EnumerateArray().Select(Node.Of));
    }

    /// <summary>The nodes of a role.</summary>
    public IEnumerable<Node> Of(string role) => All.Where(node => node.Role == role);

    /// <summary>The nodes of a role below another.</summary>
    public IEnumerable<Node> Of(string role, Node within) => Below(within).Where(node => node.Role == role);

    /// <summary>The texts that a screen reader reads for a node.</summary>
    public string Text(Node node) => string.Join('|', Of("StaticText", node).Select(text => text.Name.Trim()));

    private IEnumerable<Node> Below(Node node) => node.Children
        .Where(_nodes.ContainsKey)
        .Select(id => _nodes[id])
        .SelectMany(child => Below(child).Prepend(child))
        .Where(child => !child.Ignored);

    /// <summary>A node of the accessibility tree.</summary>
    /// <param name="Id">The node's ID.</param>
    /// <param name="Ignored">Whether screen readers skip the node.</param>
    /// <param name="Role">The accessibility role.</param>
    /// <param name="Name">The accessible name.</param>
    /// <param name="Live">How changes are announced, or null if they are not.</param>
    /// <param name="Level">The heading level.</param>
    /// <param name="Children">The child nodes.</param>
    internal sealed record Node(
        string Id, bool Ignored, string Role, string Name, string? Live, int? Level, IReadOnlyList<string> Children)
    {
        public static Node Of(JsonElement json) => new(
            json.GetProperty("nodeId").GetString()!,
            json.GetProperty("ignored").GetBoolean(),
            Value(json, "role")?.GetString() ?? "",
            Value(json, "name")?.GetString() ?? "",
            Property(json, "live")?.GetString(),
            Property(json, "level")?.GetInt32(),
            [.. json.GetProperty("childIds").EnumerateArray().Select(id => id.GetString()!)]);

        private static JsonElement? Value(JsonElement json, string field) =>
            json.TryGetProperty(field, out var found) && found.TryGetProperty("value", out var value) ? value : null;

        private static JsonElement? Property(JsonElement json, string name) =>
            json.TryGetProperty("properties", out var all)
                ? all.EnumerateArray().Where(one => one.GetProperty("name").GetString() == name)
                    .Select(one => Value(one, "value")).FirstOrDefault()
                : null;
    }
}
