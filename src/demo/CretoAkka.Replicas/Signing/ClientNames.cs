using System.Globalization;

namespace CretoAkka.Replicas.Signing;

/// <summary>
/// The names of a gateway's clients: <c>node-1/0</c>, <c>node-1/1</c> and so on. Each client has one outstanding
/// request, so the number of clients limits a node's concurrent requests.
/// </summary>
internal static class ClientNames
{
    /// <summary>Clients per node.</summary>
    public const int PerNode = 16;

    /// <summary>The identity that signs for external clients. No node has this name.</summary>
    public const string Outside = "client";

    /// <summary>The maximum number of external clients.</summary>
    public const int OutsideCount = 64;

    /// <summary>Returns the names of a node's clients, or of the external clients.</summary>
    public static IEnumerable<string> Of(string node) => Enumerable
        .Range(0, node == Outside ? OutsideCount : PerNode)
        .Select(index => string.Create(CultureInfo.InvariantCulture, $"{node}/{index}"));

    /// <summary>Returns the node that receives a client's replies.</summary>
    public static string HomeOf(string client) =>
        client[..Math.Max(0, client.LastIndexOf('/', StringComparison.Ordinal))];
}
