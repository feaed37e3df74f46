// One of three members, whose addresses come from an Akka.Cluster. Each node greets the others once a second. From the
// root of the repository, in three terminals, with the numbers 1, 2 and 3:
//
//   dotnet run -c Release --project src/samples/ClusteredNode -- --node node-1 --port 2551

using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Hosting;
using Akka.Remote.Hosting;
using CretoAkka;
using CretoAkka.Clustering;
using CretoAkka.Core.Quorums;
using CretoAkka.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

var builder = Host.CreateApplicationBuilder(args);
var settings = builder.Configuration;
var seeds = settings.GetValue("seeds", "2551,2552,2553").Split(',');
builder.Services.AddAkka("shop", akka => akka
    .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory())
    .AddHocon("akka.cluster.downing-provider-class = \"\"", HoconAddMode.Prepend)
    .AddHocon(settings.GetValue("hocon", "akka {}"), HoconAddMode.Prepend) // More settings, from --hocon.
    .WithRemoting("127.0.0.1", settings.GetValue("port", 2551))
    .WithClustering(new ClusterOptions
    {
        Roles = ["shop"],
        SeedNodes = [.. seeds.Select(port => $"akka.tcp://shop@127.0.0.1:{port}")],
        SplitBrainResolver = null,
    })
    .WithCircuitBreakers(options =>
    {
        options.Node = settings.GetValue("node", "node-1");
        options.Quorum.FaultModel = FaultModel.Crash;
        foreach (var member in settings.GetValue("members", "node-1,node-2,node-3").Split(','))
            options.Quorum.Members[member] = 1;
    })
    .WithActors((system, _) => system.ActorOf(Props.Create(() => new Replica()), "replica"))
    .WithClusterSensor());
builder.Services.AddHealthChecks().AddCircuitBreakers();
await builder.Build().RunAsync();

internal sealed record Greeting(int Number);

internal sealed class Replica : ReceiveActor, IWithTimers
{
    private int _number;

    public Replica()
    {
        var circuits = PeerCircuits.Get(Context.System);
        Receive<Tick>(_ => circuits.Broadcast(new Greeting(++_number)));
        Receive<Greeting>(greeting => Console.WriteLine($"{PeerCircuits.PeerOf(Sender)} says {greeting.Number}"));
        Timers.StartPeriodicTimer("tick", new Tick(), TimeSpan.FromSeconds(1));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private sealed record Tick;
}
