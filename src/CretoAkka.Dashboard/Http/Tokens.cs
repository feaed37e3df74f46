using System.Security.Cryptography;
using System.Text;
using CretoAkka.Configuration;
using Microsoft.AspNetCore.Http;

namespace CretoAkka.Dashboard.Http;

/// <summary>Derives the token that only reads, and finds a token in a request.</summary>
/// <remarks>
/// Nodes with the same <c>creto.dashboard.token</c> derive the same token for reading. So the configured token, which
/// may run commands, need not appear in a log, and need not be sent to the other nodes of a page.
/// </remarks>
internal static class Tokens
{
    /// <summary>The header for a token, where a proxy's password takes <c>Authorization</c>.</summary>
    public const string Header = "Creto-Token";

    private const string Scheme = "Bearer ";
    private const string ReadPrefix = "read-";
    private const int ReadBytes = 16;

    private static readonly string SecretOfProcess = RandomNumberGenerator.GetHexString(64);

    /// <summary>Returns a node's token for reading. Without a configured token, it ends with the process.</summary>
    public static string ForReading(DashboardSettings settings) =>
        Derive(settings.Token.Length > 0 ? settings.Token : SecretOfProcess);

    /// <summary>Returns the token for reading that belongs to a token of either kind.</summary>
    public static string ForReading(string token) => OnlyReads(token) ? token : Derive(token);

    public static bool OnlyReads(string token) =>
        token.Length == ReadPrefix.Length + (2 * ReadBytes) && token.StartsWith(ReadPrefix, StringComparison.Ordinal);

    /// <summary>Returns whether a request has this token. An empty token matches nothing.</summary>
    /// <remarks>Hashes have the same length, so the comparison reveals neither the content nor the length.</remarks>
    public static bool IsIn(HttpRequest request, string token) =>
        token.Length > 0
        && Find(request.Headers) is { } given
        && CryptographicOperations.FixedTimeEquals(Hash(given.Trim()), Hash(token));

    private static string? Find(IHeaderDictionary headers) =>
        headers[Header] is [{ } token] ? token
        : headers.Authorization is [{ } text] && text.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase)
            ? text[Scheme.Length..]
            : null;

    private static string Derive(string secret) =>
        ReadPrefix + Convert.ToHexStringLower(Hash(ReadPrefix + secret), 0, ReadBytes);

    private static byte[] Hash(string text) => SHA256.HashData(Encoding.UTF8.GetBytes(text));
}
