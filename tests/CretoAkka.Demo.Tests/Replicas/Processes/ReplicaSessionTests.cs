using Akka.Actor;
using CretoAkka.Replicas.Nodes;
using CretoAkka.Replicas.Processes;
using CretoAkka.Replicas.Signing;

namespace CretoAkka.Replicas.Tests.Processes;

[Trait("Category", "Long")]
public sealed class ReplicaSessionTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("replica")]
    [InlineData("gateway")]
    public async Task A_process_whose_replica_is_gone_ends_and_says_why(string actor)
    {
        new ClusterFiles(4, FreePorts.One(), FreePorts.One()).Write(_directory.Path);
        var file = new FileInfo(_directory["node-1.conf"]);
        var configuration = ProcessConfiguration.Load(file);
        var settings = ProcessSettings.From(configuration.ToConfig(), file.ToString());
        using var keys = new FileKeys(new KeyDirectory(settings.Keys), settings.Name, settings.Members.Keys);
        await using var session = new ReplicaSession(configuration, settings, keys, TextWriter.Null);
        var ended = session.EndAsync(CancellationToken.None);
        Assert.False(ended.IsCompleted);

        session.Node.System!.Actors.ActorSelection($"/user/{actor}").Tell(Kill.Instance);

        Assert.Equal(
            $"the actor {actor} has stopped, and the replica cannot run without it.",
            await ended.WaitAsync(Await.Limit));
        Assert.EndsWith("\"result\":\"failed\"}", (await session.StopAsync()).ToJson(), StringComparison.Ordinal);
    }
}
