using Akka.Actor;
using Akka.Pattern;
using Akka.Routing;

namespace CretoAkka.Tests.Restarts;

/// <summary>The ways in which a target passes its messages on to the actors that do the work.</summary>
internal static class TargetShapes
{
    public static readonly string[] All = ["target", "pool", "group", "wildcard", "child", "backoff", "nested"];

    public static Props Of(string shape, Props worker, ActorSystem system) => shape switch
    {
        "pool" => worker.WithRouter(new RoundRobinPool(2)),
        "group" => Group($"{system.ActorOf(worker, "routee").Path}"),
        "wildcard" => Group($"/user/{system.ActorOf(worker, "routee").Path.Name}*"),
        "child" => Props.Create(() => new Parent(worker)),
        "backoff" => BackoffSupervisor.Props(worker, "worker", Seconds(1), Seconds(1), randomFactor: 0),
        "nested" => Of("child", Of("group", Of("backoff", worker, system), system), system),
        _ => worker,
    };

    private static Props Group(string path) => Props.Empty.WithRouter(new RoundRobinGroup(path));

    private sealed class Parent : ReceiveActor
    {
        public Parent(Props child) => ReceiveAny(Context.ActorOf(child).Forward);
    }
}
