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

    /// <summary>Returns whether a request has this bearer token. An empty token matches nothing.</summary>
    /// <remarks>Hashes have the same length, so the comparison reveals neither the content nor the length.</remarks>
    public static bool IsIn(HttpRequest request, string token) =>
        token.Length > 0
        && request.Headers.Authorization is [{ } header]
        && header.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase)
        && CryptographicOperations.FixedTimeEquals(Hash(header[Scheme.Length..].Trim()), Hash(token));

    private static string Derive(string secret) =>
        ReadPrefix + Convert.ToHexStringLower(Hash(ReadPrefix + secret), 0, ReadBytes);

    private static byte[] Hash(string text) => SHA256.HashData(Encoding.UTF8.GetBytes(text));
}
