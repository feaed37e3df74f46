using CretoAkka.EndToEnd.Tests.Samples;
using CretoAkka.TestSupport.Dashboard;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace CretoAkka.EndToEnd.Tests.Dashboard;

/// <summary>The page of nodes that run in processes of their own.</summary>
[Collection("browser")]
public sealed class ReplicaPageTests(Chromium chromium) : IAsyncLifetime, IDisposable
{
    private static readonly LocatorAssertionsToContainTextOptions Patient = new() { Timeout = 120_000 };

    private readonly TemporaryDirectory _folder = new();
    private readonly List<ChildProcess> _processes = [];
    private readonly int _port = Demo.UnusualPort(count: 9);

    private int HttpPort => _port + 4;

    public async Task InitializeAsync()
    {
        await using var init = CretoTool.Start(
            "cluster", "init", "--out", _folder.Path, "--base-port", $"{_port}", "--http-port", $"{HttpPort}");
        Assert.True(await init.ExitAsync() == 0, init.AllOutput);
    }

    public async Task DisposeAsync()
    {
        foreach (var process in _processes)
            await process.DisposeAsync();
    }

    public void Dispose() => _folder.Dispose();

    [ChromiumFact]
    public async Task A_link_that_is_cut_between_processes_is_listed_as_a_link_until_it_is_repaired()
    {
        // Only the two nodes behind proxies are named localhost, so each proxy can tell the other node's handshake.
        using TcpProxy first = new(_port), last = new(_port + 3);
        await StartSamplesAsync(
            ("localhost", first.Port), ("127.0.0.1", _port + 1), ("127.0.0.1", _port + 2), ("localhost", last.Port));
        await using var page = await chromium.OpenAsync(await LinkOfAsync(_processes[1]));
        await Expect(page.Page.Locator(".matrix td.tone-closed")).ToHaveCountAsync(12, new() { Timeout = 120_000 });

        (first.Blocked, last.Blocked) = ("localhost", "localhost");

        await Expect(page.Page.Locator("#troubles")).ToContainTextAsync("node-1 → node-4", Patient);
        await Expect(page.Page.Locator("#troubles")).ToContainTextAsync("node-4 → node-1", Patient);
        await Expect(page.Page.Locator("#troubles .peer")).ToHaveCountAsync(0);
        await page.PictureAsync("cut-link");
        Assert.DoesNotContain(page.Requests, url => url.Contains("token=", StringComparison.Ordinal));

        (first.Blocked, last.Blocked) = (null, null);
        first.CloseOpenConnections();
        last.CloseOpenConnections();
        await Expect(page.Page.Locator(".matrix td.tone-closed")).ToHaveCountAsync(12, new() { Timeout = 120_000 });
    }

    [ChromiumFact]
    public async Task A_command_to_a_hung_process_waits_fails_and_does_not_run_when_the_process_resumes()
    {
        var replica = await StartReplicaAsync();
        var url = $"http://127.0.0.1:{HttpPort}/circuits#token={DashboardHost.Token}";
        await using var page = await chromium.OpenAsync(new Uri(url));
        await Expect(page.Button("node-2", "Force close")).ToBeVisibleAsync(new() { Timeout = 120_000 });
        replica.Hang();

        await page.PressAsync("node-2", "Force close");
        await Expect(page.Said).ToContainTextAsync("Waiting for node-1");
        await Expect(page.Said).ToContainTextAsync("The node did not answer", Patient);
        replica.Resume();

        // The replica is alone, so it is not ready when it answers again.
        await Expect(page.Page.Locator("#nodes .unready")).ToHaveCountAsync(1, new() { Timeout = 120_000 });
        await page.PressAsync("node-3", "Force close");
        await Expect(page.Page.Locator("#acts")).ToContainTextAsync("node-3", Patient);
        await Expect(page.Page.Locator("#acts")).Not.ToContainTextAsync("node-2");
    }

    [ChromiumFact(Also = "nginx")]
    public async Task Behind_nginx_a_stranger_reads_nothing_and_commands_run_with_a_token_and_a_password()
    {
        var link = await LinkOfAsync(await StartReplicaAsync("replica.http.public-page = off"));
        var location = Pages.FencesIn("text")
            .Single(fence => fence.Text.Contains("proxy_pass", StringComparison.Ordinal)).Text;
        await File.WriteAllTextAsync(_folder["users"], "operator:{PLAIN}secret");
        location = location.Replace(":5000", $":{HttpPort}", StringComparison.Ordinal)
            .Replace("}", $"auth_basic page; auth_basic_user_file {_folder["users"]}; }}", StringComparison.Ordinal);
        var temporary = ((string[])["client_body", "proxy", "fastcgi", "uwsgi", "scgi"])
            .Select(kind => $"{kind}_temp_path {_folder[kind]};");
        await File.WriteAllTextAsync(_folder["nginx.conf"], $$"""
            daemon off; master_process off; pid {{_folder["nginx.pid"]}}; error_log stderr notice; events {}
            http {
              access_log off; {{string.Concat(temporary)}}
              server {
                listen 127.0.0.1:{{_port + 8}}; {{location}}
                location / { proxy_pass http://127.0.0.1:{{HttpPort}}; }
              }
            }
            """);
        _processes.Add(new("nginx", ["-e", "stderr", "-c", _folder["nginx.conf"]]));
        await _processes[^1].ThatAsync(() => File.Exists(_folder["nginx.pid"]), "listens");
        await using var stranger = await chromium.OpenAsync(new Uri($"http://127.0.0.1:{_port + 8}/circuits"));
        await Expect(stranger.Page.Locator(".verdict")).ToContainTextAsync("Token needed", Patient);
        await stranger.Page.GotoAsync($"http://127.0.0.1:{_port + 8}/circuits{link.Fragment}");
        await Expect(stranger.Card("node-2")).ToContainTextAsync("node-2", Patient);
        var url = $"http://127.0.0.1:{_port + 8}/creto/circuits#token={DashboardHost.Token}";
        await using var page = await chromium.OpenAsync(
            new Uri(url), new() { HttpCredentials = new() { Username = "operator", Password = "secret" } });

        await page.PressAsync("node-2", "Force close");
        await Expect(page.Card("node-2")).ToContainTextAsync("forced closed", Patient);
        await page.PressAsync("node-2", "Reset");

        await Expect(page.Page.Locator("#acts")).ToContainTextAsync("resetdone", Patient);
    }

    private static async Task<Uri> LinkOfAsync(ChildProcess node)
    {
        await node.SaysAsync("#token=");
        return new(node.Output.Single(line => line.Contains("#token=", StringComparison.Ordinal)).Split(' ')[^1]);
    }

    private async Task StartSamplesAsync(params (string Host, int Port)[] addresses)
    {
        var peers = addresses.Select(
            (at, i) => $"node-{i + 1}.address = \"akka.tcp://node@{at.Host}:{at.Port}/user/replica\"");
        var pages = addresses.Select((_, i) => $"\"http://127.0.0.1:{HttpPort + i}\"").ToList();
        foreach (var (i, (host, port)) in addresses.Index())
        {
            await File.WriteAllTextAsync(_folder[$"sample-{i}.conf"], $$"""
                creto { node = node-{{i + 1}}, circuit-breaker.peers { {{string.Join(", ", peers)}} } }
                creto.dashboard.nodes = [{{string.Join(", ", pages)}}]
                creto.dashboard.token = {{DashboardHost.Token}}
                http.url = {{pages[i]}}
                akka.actor.provider = remote
                akka.remote.dot-netty.tcp {
                  hostname = "127.0.0.1", port = {{_port + i}}, public-hostname = "{{host}}", public-port = {{port}}
                }
                """);
            _processes.Add(BuiltSample.Start("CretoNode", _folder[$"sample-{i}.conf"]));
        }
        await Task.WhenAll(_processes.Select(process => process.SaysAsync("Application started")));
    }

    private async Task<ChildProcess> StartReplicaAsync(string hocon = "")
    {
        var file = _folder["node-1.conf"];
        File.AppendAllText(file, $"creto.dashboard {{ allow-control = on, token = {DashboardHost.Token} }}\n{hocon}");
        var replica = CretoTool.Start("replica", "--config", file);
        _processes.Add(replica);
        await replica.UrlAsync();
        return replica;
    }
}
