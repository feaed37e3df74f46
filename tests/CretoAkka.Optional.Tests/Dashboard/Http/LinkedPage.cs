using System.Net;
using System.Text.Json;
using System.Text.RegularExpressions;
using CretoAkka.TestSupport.Dashboard;

namespace CretoAkka.Dashboard.Tests.Http;

/// <summary>Opens the page as a browser does: follows its links, relative to the address of the page.</summary>
internal static partial class LinkedPage
{
    private const int PatienceMilliseconds = 10_000;

    /// <summary>The links to the files that a page loads.</summary>
    public static IEnumerable<string> Files(string html) =>
        FileLink().Matches(html).Select(link => WebUtility.HtmlDecode(link.Groups["link"].Value)).Distinct();

    /// <summary>Loads a page and all its files, and returns the base address of its API requests.</summary>
    public static async Task<string> OpenAsync(HttpClient http, Uri url)
    {
        var html = await http.GetStringAsync(url);
        foreach (var file in Files(html))
        {
            using var answer = await http.GetAsync(new Uri(url, file));
            Assert.Equal((HttpStatusCode.OK, file), (answer.StatusCode, file));
        }
        var api = WebUtility.HtmlDecode(ApiLink().Match(html).Groups["link"].Value);
        return new Uri(url, api).AbsoluteUri.TrimEnd('/');
    }

    /// <summary>Returns the peers that a page shows, read from the API that the page points to.</summary>
    public static async Task<string[]> PeersAsync(HttpClient http, Uri url)
    {
        var api = await OpenAsync(http, url);
        using var json = JsonDocument.Parse(await http.GetStringAsync(new Uri(api + "/api/circuits")));
        await using var stream = await EventReader.OpenAsync(http, new Uri(api + "/api/circuits/stream"));
        await stream.UntilAsync("state");
        return
        [
            .. json.RootElement.GetProperty("circuits").EnumerateArray()
                .Select(circuit => circuit.GetProperty("peer").GetString()!),
        ];
    }

    [GeneratedRegex(
        "(src|link [^>]*href)=\"(?<link>[^\"]+)\"", RegexOptions.ExplicitCapture, PatienceMilliseconds)]
    private static partial Regex FileLink();

    [GeneratedRegex(
        "name=\"creto-api\" content=\"(?<link>[^\"]+)\"", RegexOptions.ExplicitCapture, PatienceMilliseconds)]
    private static partial Regex ApiLink();
}
