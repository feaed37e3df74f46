using Akka.Actor;
using Akka.Event;

namespace CretoAkka.Testing.Tests;

public sealed class HistoryTests
{
    private static readonly Lazy<string> OfSeven = new(() => History.Of(7));

    [Fact]
    public void One_seed_gives_one_history()
    {
        Assert.All(
            ["got vote of e", "got answer of d: RanToCompletion", "CircuitOpened", "Nonce = "],
            part => Assert.Contains(part, OfSeven.Value, StringComparison.Ordinal));
        Assert.Equal(OfSeven.Value, History.Of(7));
    }

    [Fact]
    public void Another_seed_delivers_the_votes_in_another_order() =>
        Assert.NotEqual(Votes(OfSeven.Value), Votes(History.Of(8)));

    [Fact]
    public void Logging_does_not_change_the_history() => Assert.Equal(
        OfSeven.Value,
        History.Of(7, $"akka.loglevel = DEBUG\nakka.loggers = [\"{typeof(SilentLogger).AssemblyQualifiedName}\"]"));

    // Each process has its own hash codes for strings.
    [Fact]
    [Trait("Category", "Long")]
    public async Task One_seed_gives_the_same_history_in_another_process()
    {
        await using var child = new ChildProcess("dotnet", [typeof(History).Assembly.Location, "7"]);
        await child.ExitAsync();

        Assert.Equal(OfSeven.Value, string.Join('\n', child.Output));
    }

    private static IEnumerable<string> Votes(string history) =>
        history.Split('\n').Where(line => line.Contains("got vote", StringComparison.Ordinal));

    public sealed class SilentLogger : ReceiveActor
    {
        public SilentLogger()
        {
            Receive<InitializeLogger>(_ => Sender.Tell(new LoggerInitialized()));
            Receive<LogEvent>(_ => { });
        }
    }
}
