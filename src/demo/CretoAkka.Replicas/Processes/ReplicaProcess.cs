using Akka.Configuration;
using CretoAkka.Configuration;
using CretoAkka.Replicas.Http;
using CretoAkka.Replicas.Output;
using CretoAkka.Replicas.Signing;
using CretoAkka.Replicas.Storage;

namespace CretoAkka.Replicas.Processes;

/// <summary>Runs one replica as a standalone process.</summary>
/// <param name="file">The configuration file.</param>
/// <param name="output">Standard output.</param>
/// <param name="error">Standard error.</param>
internal sealed class ReplicaProcess(FileInfo file, TextWriter output, TextWriter error)
{
    /// <summary>Runs until cancelled, or until the replica fails.</summary>
    /// <returns>0 after a clean requested shutdown, 1 after a failure, or 2 if the replica could not start.</returns>
    public async Task<int> RunAsync(CancellationToken cancellation)
    {
        try
        {
            var configuration = ProcessConfiguration.Load(file);
            var settings = ProcessSettings.From(configuration.ToConfig(), file.ToString());
            using var keys = new FileKeys(new KeyDirectory(settings.Keys), settings.Name, settings.Members.Keys);
            using var ports = HttpPorts.Take(settings.Http, 1);
            using var log = RunLog.Open(visible: true);
            await using var session = new ReplicaSession(configuration, settings, keys, output);
            return await RunAsync(session, ports, settings.IsPagePublic, configuration, cancellation);
        }
        catch (PortTakenException e)
        {
            return Refuse($"{e.Message}; set replica.http.port in {file} to a free port.");
        }
        catch (Exception e) when (
            e is ConfigurationException or IOException or UnauthorizedAccessException or DiskException)
        {
            return Refuse(e.Message);
        }
    }

    private async Task<int> RunAsync(
        ReplicaSession session, HttpPorts ports, bool isPagePublic, CretoConfiguration configuration,
        CancellationToken cancellation)
    {
        string? whyEnded;
        await using (var http = await NodeHttp.StartAsync(session.Node, ports[0], page: null, panel: null, isPagePublic))
        {
            foreach (var line in session.Banner(http.Url))
                await output.WriteLineAsync(line, CancellationToken.None);
            session.Join();
            using var followed = FollowedFile.Start(file, configuration, session.Node.System!.Actors);
            whyEnded = await session.EndAsync(cancellation);
        }
        var summary = await session.StopAsync();
        if (whyEnded is not null)
            await error.WriteLineAsync($"error: {whyEnded}", CancellationToken.None);
        await output.WriteLineAsync(summary.ToJson(), CancellationToken.None);
        return summary.IsOk ? ExitStatus.Done : ExitStatus.Failed;
    }

    private int Refuse(string sentence)
    {
        error.WriteLine($"error: {sentence}");
        return ExitStatus.Misuse;
    }
}
