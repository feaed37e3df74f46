using CretoAkka.Calls;
using Microsoft.AspNetCore.Http;

namespace CretoAkka.Http;

/// <summary>The header in which a request names the node that sent it. The name is not authenticated.</summary>
internal static class PeerHeader
{
    private const string Name = ClientCalls.SenderHeader;

    /// <summary>Writes the sender's name into the request. A peer's name may be any text, so it is escaped.</summary>
    public static void Write(HttpRequestMessage request, PeerId sender)
    {
        request.Headers.Remove(Name); // A retry handler may send the same request twice.
        request.Headers.TryAddWithoutValidation(Name, Uri.EscapeDataString(sender.Value));
    }

    /// <summary>
    /// Returns the name of the sender. Returns null if the request has no such header, or more than one.
    /// </summary>
    public static string? Read(HttpContext context) =>
        context.Request.Headers[Name] is [{ } escaped] ? Uri.UnescapeDataString(escaped) : null;
}
