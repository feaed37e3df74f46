using Akka.Actor;
using Akka.Routing;
using CretoAkka.Delivery.Tests.Support;
using CretoAkka.Quorums;

namespace CretoAkka.Delivery.Tests.Replies;

/// <summary>
/// Optimized code lacks the stack frames of inlined methods and of tail calls. An open circuit must still tell a direct
/// <c>Ask</c> from that of a router.
/// </summary>
[Trait("Rule", "replies")]
[Trait("Category", "Long")]
public sealed class OptimizedAskTests
{
    internal const string Command = "asks";

    private const int Rounds = 30;
    private const int AsksPerRound = 50;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    [Theory]
    [InlineData("DOTNET_TieredCompilation=0")]
    [InlineData(
        "DOTNET_TieredPGO=1",
        "DOTNET_TC_CallCountThreshold=20",
        "DOTNET_TC_BackgroundWorkerTimeoutMs=0",
        "DOTNET_TC_CallCountingDelayMs=0")]
    public async Task An_open_circuit_refuses_every_direct_Ask_and_none_of_a_router(params string[] variables)
    {
        await using var child = new ChildProcess("dotnet", [ChildProgram.Path, Command], start =>
        {
            foreach (var variable in variables.Select(variable => variable.Split('=')))
                start.Environment[variable[0]] = variable[1];
        });
        await child.ThatAsync(() => child.HasExited, "ends", Patience);

        Assert.Equal($"{2 * Rounds * AsksPerRound} refused, {3 * Rounds * AsksPerRound} wait", child.AllOutput.Trim());
    }

    /// <summary>Runs in the child process.</summary>
    internal static async Task<int> RunAsync()
    {
        using var network = new VirtualNetwork { Hocon = "creto.circuit-breaker.fallback.max-queue-size = 10000" };
        var (node, _) = (network.Start("a"), network.Start("b"));
        network.Introduce();
        node.Circuits.ReportEvidence("b", EvidenceKind.Equivocation);
        var peer = node.Circuits.GetActor("b");
        var group = node.System.ActorOf(new RoundRobinGroup([]).Props());
        group.Tell(new AddRoutee(Routee.FromActorRef(peer)));
        await group.Ask<Routees>(GetRoutees.Instance, Patience);
        var scatterGather = new Router(new ScatterGatherFirstCompletedRoutingLogic(Patience), peer);
        var tailChopping = new Router(new TailChopping(node.System.Scheduler, Patience, Patience), peer);
        List<Task> direct = [];
        for (var round = 0; round < Rounds; round++)
        {
            for (var i = 0; i < AsksPerRound; i++)
            {
                direct.AddRange(peer.Ask(i, Patience), peer.Ask<string>(i, Patience));
                _ = group.Ask<string>(i, Patience);
                scatterGather.Route(i, ActorRefs.NoSender);
                tailChopping.Route(i, ActorRefs.NoSender);
            }
            network.Pass(TimeSpan.FromMilliseconds(20));
        }
        var refused = direct.Count(ask => ask.Exception?.InnerException is CircuitOpenException);
        Console.WriteLine($"{refused} refused, {node.Circuits.GetMessages("b").Queued} wait");
        return 0;
    }
}
