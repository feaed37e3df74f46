using Microsoft.Playwright;

namespace CretoAkka.EndToEnd.Tests.Dashboard;

/// <summary>A test that needs a browser (Debian package <c>chromium-headless-shell</c>).</summary>
/// <remarks>Skipped if Chromium is missing, unless CI=true.</remarks>
internal sealed class ChromiumFactAttribute : FactAttribute
{
    public ChromiumFactAttribute()
    {
        if (Chromium.Path is null && Environment.GetEnvironmentVariable("CI") != "true")
            Skip = "chromium is not on PATH (Debian: apt-get install chromium-headless-shell fonts-liberation).";
    }

    /// <summary>Another program that the test needs.</summary>
    public string? Also
    {
        get;
        set
        {
            field = value;
            if (Promtool.OnPath(value!) is null && Environment.GetEnvironmentVariable("CI") != "true")
                Skip = $"{value} is not on PATH.";
        }
    }
}

/// <summary>Browser tests depend on timing, so no other test runs in parallel.</summary>
[CollectionDefinition("browser", DisableParallelization = true)]
public sealed class BrowserCollection : ICollectionFixture<Chromium>;

/// <summary>A headless browser.</summary>
public sealed class Chromium : IAsyncLifetime
{
    private IPlaywright? _playwright;
    private IBrowser? _browser;

    // Prefer the headless shell: the full browser renders toolbars for each window, even when headless.
    internal static string? Path { get; } = Find("chromium-headless-shell") ?? Find("chromium") ?? Find("chromium.exe");

    private static string? Find(string program) => (Environment.GetEnvironmentVariable("PATH") ?? "")
        .Split(System.IO.Path.PathSeparator)
        .Select(folder => System.IO.Path.Combine(folder, program))
        .FirstOrDefault(File.Exists);

    public async Task InitializeAsync()
    {
        if (Path is null)
            return;
        _playwright = await Playwright.CreateAsync();
        _browser = await _playwright.Chromium.LaunchAsync(new BrowserTypeLaunchOptions
        {
            ExecutablePath = Path,
            Args = ["--no-sandbox", "--disable-dev-shm-usage"],
        });
    }

    public async Task DisposeAsync()
    {
        if (_browser is not null)
            await _browser.DisposeAsync();
        _playwright?.Dispose();
    }

    /// <summary>Creates an isolated browser context, so that tests share no state.</summary>
    internal Task<IBrowserContext> WindowAsync(BrowserNewContextOptions? options = null)
    {
        var browser = _browser ?? throw new FileNotFoundException("chromium is not on PATH.");
        return browser.NewContextAsync(options ?? new() { ViewportSize = new() { Width = 1280, Height = 800 } });
    }
}
