using System.Net;
using CretoAkka.TestSupport.Dashboard;

namespace CretoAkka.Dashboard.Tests.Http;

/// <summary>The HTTP responses that serve the page.</summary>
public sealed class PageTests
{
    [Fact]
    public async Task The_page_may_load_only_from_its_own_node_and_its_policy_names_no_other()
    {
        await using var host = await DashboardHost.StartAsync("creto.dashboard.nodes = [\"http://127.0.0.1:5081\"]");

        using var answer = await host.Http.GetAsync(new Uri(host.Url, "/circuits"));

        var policy = Assert.Single(answer.Headers.GetValues("Content-Security-Policy"));
        Assert.StartsWith("default-src 'none'; script-src 'self'; style-src 'self';", policy, StringComparison.Ordinal);
        Assert.DoesNotContain("5081", policy, StringComparison.Ordinal);
        Assert.DoesNotContain("unsafe", policy, StringComparison.Ordinal);
        Assert.Equal("nosniff", Assert.Single(answer.Headers.GetValues("X-Content-Type-Options")));
        Assert.Equal("text/html", answer.Content.Headers.ContentType!.MediaType);
    }

    [Fact]
    public async Task Every_file_that_the_page_links_is_served_and_can_be_cached_by_its_ETag()
    {
        await using var host = await DashboardHost.StartAsync();
        var page = await host.Http.GetStringAsync(new Uri(host.Url, "/circuits"));
        var files = LinkedPage.Files(page).ToList();

        Assert.NotEmpty(files);
        foreach (var file in files)
        {
            var url = new Uri(new Uri(host.Url, "/circuits"), file);
            using var answer = await host.Http.GetAsync(url);
            Assert.Equal((HttpStatusCode.OK, file), (answer.StatusCode, file));
            using var again = new HttpRequestMessage(HttpMethod.Get, url);
            again.Headers.IfNoneMatch.Add(answer.Headers.ETag!);
            using var unchanged = await host.Http.SendAsync(again);
            Assert.Equal(HttpStatusCode.NotModified, unchanged.StatusCode);
        }
        Assert.DoesNotContain("{page}", page, StringComparison.Ordinal);
        Assert.DoesNotContain("{api}", page, StringComparison.Ordinal);
    }

    [Fact]
    public void No_script_makes_markup_out_of_a_text()
    {
        foreach (var file in CretoAkka.Dashboard.Http.PageFiles.All.Where(
            file => file.Name.EndsWith(".js", StringComparison.Ordinal)))
        {
            var text = System.Text.Encoding.UTF8.GetString(file.Bytes.Span);
            foreach (var danger in new[] { "innerHTML", "outerHTML", "insertAdjacentHTML", "document.write", "eval(" })
                Assert.False(text.Contains(danger, StringComparison.Ordinal), $"{file.Name} has {danger}.");
        }
    }
}
