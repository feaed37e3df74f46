using Akka.Actor;
using CretoAkka.Testing;
using Microsoft.EntityFrameworkCore;
using Npgsql;

namespace CretoAkka.EndToEnd.Tests.Database;

/// <summary>Each request has its own DbContext, and disposes it as soon as its call has ended.</summary>
[Trait("Rule", "outcomes")]
public sealed class PooledConnectionTests
{
    private const int PoolSize = 10;

    public enum Ending { Cancellation, CancellationWithTheRequestsToken, Timeout }

    [PostgresTheory]
    [InlineData(Ending.Cancellation)]
    [InlineData(Ending.CancellationWithTheRequestsToken)]
    [InlineData(Ending.Timeout)]
    public async Task Calls_that_end_during_a_query_leave_every_connection_in_the_pool(Ending ending)
    {
        await using var server = new PostgresServer();
        await server.StartAsync();
        await using var pool = NpgsqlDataSource.Create($"{server.ConnectionString};Maximum Pool Size={PoolSize}");
        await using var observer = NpgsqlDataSource.Create(server.ConnectionString);
        using var system = ActorSystem.Create("node", VirtualCircuits.Setup(hocon: "akka.loglevel = OFF"));
        var node = VirtualCircuits.Of(system);
        using var caller = new CancellationTokenSource();
        var requests = Enumerable.Range(0, PoolSize)
            .Select(_ => RequestAsync(node.Circuits, pool, ending, caller.Token)).ToList();
        await Await.ThatAsync(
            async () => await CountSleepingAsync(observer) == PoolSize, "all queries run", Await.Limit);

        if (ending == Ending.Timeout)
            node.Pass(Seconds(10.5));
        else
            await caller.CancelAsync();

        var expected = ending == Ending.Timeout ? typeof(CircuitTimeoutException) : typeof(OperationCanceledException);
        var errors = await Task.WhenAll(requests).WaitAsync(Await.Limit); // Disposing a context in use can hang.
        Assert.All(errors, error => Assert.IsAssignableFrom(expected, error));
        Assert.Equal(0, await CountSleepingAsync(observer));
        var connections = await Task.WhenAll(requests.Select(_ => pool.OpenConnectionAsync().AsTask()));
        foreach (var connection in connections)
        {
            await using var command = new NpgsqlCommand("select 1", connection);
            Assert.Equal(1, await command.ExecuteScalarAsync());
            await connection.DisposeAsync();
        }
    }

    private static async Task<Exception?> RequestAsync(
        PeerCircuits circuits, NpgsqlDataSource pool, Ending ending, CancellationToken request)
    {
        await using var db = new DbContext(new DbContextOptionsBuilder().UseNpgsql(pool).Options);
        Task<int>? query = null;
        var result = await circuits.TryExecuteAsync(
            "database",
            token => query = db.Database.ExecuteSqlRawAsync(
                "select pg_sleep(600)", ending == Ending.CancellationWithTheRequestsToken ? request : token),
            request);
        Assert.True(query?.IsCompleted, "The call has ended before its query.");
        return result.Error;
    }

    private static async Task<long> CountSleepingAsync(NpgsqlDataSource observer)
    {
        await using var count =
            observer.CreateCommand("select count(*) from pg_stat_activity where wait_event = 'PgSleep'");
        return (long)(await count.ExecuteScalarAsync())!;
    }
}
