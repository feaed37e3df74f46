using CretoAkka.Dashboard.Http;

namespace CretoAkka.Node.Operators;

/// <summary>A node's HTTP address, with an optional token.</summary>
/// <param name="Root">Its address without a path.</param>
/// <param name="Token">The token from a link such as a node logs, or null if there is none.</param>
internal sealed record NodeUrl(Uri Root, string? Token)
{
    /// <summary>The text before the token in a link.</summary>
    public const string TokenMark = "#token=";

    private const string Scheme = "http://";
    private const string InstanceMark = "instance=";

    /// <summary>The instance name. Null selects the instance that the page shows by default.</summary>
    public string? Instance { get; init; }

    /// <summary>The <c>user:password</c> for a proxy that asks for one, or null.</summary>
    public string? Login { get; init; }

    /// <summary>The endpoint for a snapshot of the circuits.</summary>
    public Uri Circuits => Of("/api/circuits");

    /// <summary>The endpoint for a stream of updates.</summary>
    public Uri Stream => Of("/api/circuits/stream");

    /// <summary>Reads an address with or without <c>http://</c>, or a link to the node's page.</summary>
    public static NodeUrl? TryParse(string text)
    {
        var whole = text.Contains("://", StringComparison.Ordinal) ? text : Scheme + text;
        if (text.StartsWith('-') // A misspelt option.
            || !Uri.TryCreate(whole, UriKind.Absolute, out var url)
            || url.Scheme is not ("http" or "https")
            || url.PathAndQuery.Contains('@', StringComparison.Ordinal)) // A password that is not percent-encoded.
            return null;
        var token = url.Fragment.StartsWith(TokenMark, StringComparison.Ordinal)
            ? Uri.UnescapeDataString(url.Fragment[TokenMark.Length..])
            : null;
        var root = new Uri(url.GetComponents(UriComponents.SchemeAndServer, UriFormat.UriEscaped));
        return new NodeUrl(root, token is "" ? null : token)
        {
            Login = url.UserInfo is "" ? null : Uri.UnescapeDataString(url.UserInfo),
            Instance = url.Query.TrimStart('?').Split('&')
                .Where(part => part.StartsWith(InstanceMark, StringComparison.Ordinal))
                .Select(part => Uri.UnescapeDataString(part[InstanceMark.Length..])).FirstOrDefault(),
        };
    }

    /// <summary>Chooses the token: the option, the link's, or else the variable.</summary>
    /// <param name="option">The value of <c>--token</c>, or null.</param>
    /// <param name="variable">The value of the environment variable, or null.</param>
    /// <param name="isForCommands">Whether a link's token that only reads is of no use.</param>
    public NodeUrl WithToken(string? option, string? variable, bool isForCommands)
    {
        var isUseful = Token is not null && !(isForCommands && Tokens.OnlyReads(Token));
        return this with { Token = option ?? (isUseful ? Token : variable ?? Token) };
    }

    /// <summary>Returns the endpoint for an action on a peer.</summary>
    public Uri Act(string peer, string act) => Of($"/api/circuits/{Uri.EscapeDataString(peer)}/{act}");

    /// <inheritdoc/>
    public override string ToString() => Root.GetLeftPart(UriPartial.Authority);

    private Uri Of(string path) =>
        new(Root, Instance is null ? path : $"{path}?{InstanceMark}{Uri.EscapeDataString(Instance)}");
}
