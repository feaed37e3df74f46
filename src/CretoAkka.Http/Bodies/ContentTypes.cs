namespace CretoAkka.Http.Bodies;

/// <summary>The media types of bodies that may be endless.</summary>
internal static class ContentTypes
{
    public const string Grpc = "application/grpc";
    public const string EventStream = "text/event-stream";

    /// <summary>Returns whether a body has a media type, or a variant of it. Does not parse the header.</summary>
    public static bool Has(HttpContent? content, string type) =>
        content is not null && content.Headers.NonValidated.TryGetValues("Content-Type", out var header)
        && header.ToString().StartsWith(type, StringComparison.OrdinalIgnoreCase);
}
