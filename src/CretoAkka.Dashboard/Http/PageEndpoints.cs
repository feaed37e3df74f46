using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using System.Text.Encodings.Web;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace CretoAkka.Dashboard.Http;

/// <summary>Serves the live page and its files.</summary>
internal sealed class PageEndpoints
{
    private readonly string _fromPageToApi;

    private PageEndpoints(string fromPageToApi) => _fromPageToApi = fromPageToApi;

    /// <summary>Maps the endpoints.</summary>
    /// <param name="routes">The route group to which the endpoints are added.</param>
    /// <param name="path">The path of the page, with a leading slash.</param>
    /// <param name="hasOwnApi">
    /// Whether the page uses the API below its own path, instead of <c>/api/circuits</c>, which serves the host's first
    /// page.
    /// </param>
    /// <returns>The metadata that marks the endpoint of the page itself.</returns>
    public static PageEndpoints Map(IEndpointRouteBuilder routes, string path, bool hasOwnApi)
    {
        var folder = path.TrimEnd('/');
        var up = string.Concat(Enumerable.Repeat("/..", hasOwnApi ? 0 : folder.Count(letter => letter == '/')));
        var page = new PageEndpoints(up);
        routes.MapGet(path, page.WritePageAsync).WithMetadata(page);
        foreach (var file in PageFiles.All)
            routes.MapGet($"{folder}/{file.Name}", context => WriteFileAsync(context, file));
        return page;
    }

    private Task WritePageAsync(HttpContext context)
    {
        // A list of the nodes in connect-src would give their addresses to a reader without a token.
        context.Response.Headers.ContentSecurityPolicy =
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src http: https:; "
            + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
        context.Response.Headers.XFrameOptions = "DENY";
        context.Response.Headers["Referrer-Policy"] = "no-referrer";
        Responses.SetNoStoreHeaders(context);
        context.Response.ContentType = "text/html; charset=utf-8";
        var page = RelativeUrl(context.Request);
        return context.Response.WriteAsync(
            PageFiles.Index
                .Replace("{page}", HtmlEncoder.Default.Encode(page), StringComparison.Ordinal)
                .Replace("{api}", HtmlEncoder.Default.Encode(page + _fromPageToApi), StringComparison.Ordinal),
            context.RequestAborted);
    }

    // Returns the URL of the page itself, which is the base for the links to its files. The URL is relative, because a
    // proxy may strip a path prefix, so this server may not know the full path that the browser requested.
    private static string RelativeUrl(HttpRequest request)
    {
        var path = request.PathBase.Add(request.Path).ToUriComponent();
        var last = path[(path.LastIndexOf('/', StringComparison.Ordinal) + 1)..];
        return last.Length == 0 ? "." : "./" + last;
    }

    private static Task WriteFileAsync(HttpContext context, PageFile file)
    {
        context.Response.Headers.XContentTypeOptions = "nosniff";
        // The runbook must open while this node is dead. The page fetches it again whenever the page is loaded.
        context.Response.Headers.CacheControl =
            file.Name.StartsWith("runbook.", StringComparison.Ordinal) ? "private, max-age=31536000" : "no-cache";
        context.Response.Headers.ETag = file.Tag;
        if (context.Request.Headers.IfNoneMatch.Contains(file.Tag))
        {
            context.Response.StatusCode = StatusCodes.Status304NotModified;
            return Task.CompletedTask;
        }
        context.Response.ContentType = file.Type;
        context.Response.ContentLength = file.Bytes.Length;
        return context.Response.Body.WriteAsync(file.Bytes, context.RequestAborted).AsTask();
    }
}

/// <summary>A file of the page. Immutable.</summary>
/// <param name="Name">The path, relative to the page.</param>
/// <param name="Type">The media type.</param>
/// <param name="Tag">The entity tag, which changes with the content.</param>
/// <param name="Bytes">The content.</param>
internal sealed record PageFile(string Name, string Type, string Tag, ReadOnlyMemory<byte> Bytes);

/// <summary>The files of the page, which are resources of this assembly.</summary>
internal static class PageFiles
{
    private const string Prefix = "page/";
    private const string IndexName = "index.html";

    /// <summary>The HTML of the page, with the placeholders <c>{page}</c> and <c>{api}</c> for links.</summary>
    public static string Index { get; } = Encoding.UTF8.GetString(Read(Prefix + IndexName));

    /// <summary>All files of the page except its HTML, which is in <c>Index</c>.</summary>
    public static ImmutableArray<PageFile> All { get; } =
    [
        .. typeof(PageFiles).Assembly.GetManifestResourceNames()
            .Where(name => name.StartsWith(Prefix, StringComparison.Ordinal) && name != Prefix + IndexName)
            .Select(name => Make(name[Prefix.Length..].Replace('\\', '/'), Read(name))),
    ];

    private static PageFile Make(string name, byte[] bytes) => new(
        name, TypeOf(Path.GetExtension(name)), $"\"{Convert.ToHexStringLower(SHA256.HashData(bytes)[..8])}\"", bytes);

    private static string TypeOf(string extension) => extension switch
    {
        ".css" => "text/css; charset=utf-8",
        ".html" => "text/html; charset=utf-8",
        ".js" => "text/javascript; charset=utf-8",
        ".svg" => "image/svg+xml",
        _ => "text/plain; charset=utf-8",
    };

    private static byte[] Read(string name)
    {
        using var stream = typeof(PageFiles).Assembly.GetManifestResourceStream(name)!;
        var bytes = new byte[stream.Length];
        stream.ReadExactly(bytes);
        return bytes;
    }
}
