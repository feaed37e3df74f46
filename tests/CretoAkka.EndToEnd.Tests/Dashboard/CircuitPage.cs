using System.Collections.Concurrent;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace CretoAkka.EndToEnd.Tests.Dashboard;

/// <summary>Opens dashboard pages.</summary>
internal static class CircuitPages
{
    /// <summary>Opens a page, and records its errors.</summary>
    public static async Task<CircuitPage> OpenAsync(
        this Chromium chromium, Uri url, BrowserNewContextOptions? options = null) =>
        await CircuitPage.OpenAsync(await chromium.WindowAsync(options), url);
}

/// <summary>An open dashboard page, as a user sees it.</summary>
internal sealed class CircuitPage : IAsyncDisposable
{
    private const string Folder = "CRETO_SCREENSHOTS";

    private readonly IBrowserContext _context;
    private readonly ConcurrentQueue<string> _errors = new();
    private readonly ConcurrentQueue<string> _requests = new();

    private CircuitPage(IBrowserContext context, IPage page)
    {
        (_context, Page) = (context, page);
        page.Console += (_, message) => Keep(_errors, message.Type is "error" or "warning" ? message.Text : null);
        page.PageError += (_, error) => _errors.Enqueue(error);
        page.Request += (_, request) => _requests.Enqueue(request.Url);
    }

    public IPage Page { get; }

    /// <summary>The errors in the page's console.</summary>
    public IReadOnlyCollection<string> Errors => _errors;

    /// <summary>The URLs that the page has requested.</summary>
    public IReadOnlyCollection<string> Requests => _requests;

    /// <summary>The quorum summary at the top of the page.</summary>
    public ILocator Quorum => Page.Locator("#quorum .sentence");

    /// <summary>The message about the latest command.</summary>
    public ILocator Said => Page.Locator("#said");

    public static async Task<CircuitPage> OpenAsync(IBrowserContext context, Uri url)
    {
        var page = new CircuitPage(context, await context.NewPageAsync());
        // The event stream never ends, so do not wait for the network to be idle.
        await page.Page.GotoAsync(url.ToString(), new() { WaitUntil = WaitUntilState.DOMContentLoaded });
        return page;
    }

    /// <summary>A peer's card.</summary>
    public ILocator Card(string peer) =>
        Page.GetByRole(AriaRole.Article, new() { Name = peer, Exact = true });

    /// <summary>A button on a peer's card.</summary>
    public ILocator Button(string peer, string name) =>
        Card(peer).GetByRole(AriaRole.Button, new() { Name = name, Exact = true });

    public Task PressAsync(string peer, string button) => Button(peer, button).ClickAsync();

    /// <summary>Tells the page that its tab is in the background. A headless browser shows all tabs.</summary>
    public Task HideAsync() =>
        Page.EvaluateAsync("() => { Object.defineProperty(document, 'hidden', { value: true }); }");

    /// <summary>The state label on a peer's card.</summary>
    public ILocator Word(string peer) => Card(peer).Locator("header .pill");

    /// <summary>Waits until a peer's card shows this state label.</summary>
    public Task SaysAsync(string peer, string word, float seconds = 20) =>
        Expect(Word(peer)).ToHaveTextAsync(word, new() { Timeout = seconds * 1000 });

    /// <summary>Waits until the quorum summary contains the text.</summary>
    public Task QuorumSaysAsync(string text, float seconds = 20) =>
        Expect(Quorum).ToContainTextAsync(text, new() { Timeout = seconds * 1000 });

    /// <summary>Reads the countdown on a peer's card, in seconds.</summary>
    public async Task<double> LeftAsync(string peer)
    {
        var text = await Card(peer).Locator(".left").InnerTextAsync();
        return double.Parse(text.Split(' ')[0], System.Globalization.CultureInfo.InvariantCulture);
    }

    /// <summary>The elements that overflow the window sideways. Wide content must scroll within its own box.</summary>
    public Task<string> StandsOutAsync() => Page.EvaluateAsync<string>("""
        () => document.documentElement.scrollWidth <= document.documentElement.clientWidth ? "" :
          [...document.querySelectorAll("body *")]
            .filter((e) => e.getBoundingClientRect().right > document.documentElement.clientWidth)
            .map((e) => `${e.tagName}.${e.className}#${e.id}`).slice(0, 12).join(" ")
        """);

    /// <summary>Saves a screenshot if CRETO_SCREENSHOTS names a folder.</summary>
    public Task PictureAsync(string name) => Environment.GetEnvironmentVariable(Folder) is { Length: > 0 } folder
        ? Page.ScreenshotAsync(new() { Path = Path.Combine(folder, name + ".png"), FullPage = true })
        : Task.CompletedTask;

    public ValueTask DisposeAsync() => _context.DisposeAsync();

    private static void Keep(ConcurrentQueue<string> texts, string? text)
    {
        if (text is not null)
            texts.Enqueue(text);
    }
}
