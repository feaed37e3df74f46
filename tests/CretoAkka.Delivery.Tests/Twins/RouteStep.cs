using Akka.Actor;
using Akka.Routing;

namespace CretoAkka.Delivery.Tests.Twins;

internal enum RouterKind
{
    RoundRobin,
    Broadcast,
    ScatterGather,
    TailChopping,
}

/// <summary>Tells or asks a new router of Akka, whose routees are the targets of the two other nodes.</summary>
/// <param name="isGroup">Whether the router is a group, which takes paths. Otherwise it takes references.</param>
internal sealed class RouteStep(RouterKind kind, bool isGroup, bool asks, int count) : Step
{
    private static readonly TimeSpan Within = Asker.LongTimeout;
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(20);

    public override void Run(Turn turn)
    {
        ActorName[] routees = [.. ActorName.Nodes.Except([turn.Actor.Name.Node]).Select(ActorName.TargetOf)];
        var props = PropsFor([.. routees.Select(turn.Actor.Find)]);
        var router = ProgramActor.CreateChild(props);
        for (var i = 0; i < count; i++)
        {
            // Tail-chopping shuffles its routees in place. Of two requests to one router, one could miss a routee.
            if (kind == RouterKind.TailChopping && i > 0)
                router = ProgramActor.CreateChild(props);
            var letter = Write(turn.Item(i, count), turn.Id);
            foreach (var routee in letter.IsOptional ? [] : routees)
                turn.Actor.World.ExpectDelivery(routee, letter);
            if (asks)
                turn.Actor.PipeToSelf(letter.Id, new Asker(turn.Actor).AskRouterAsync(router, letter));
            else
                Tell(turn.Actor, router, letter);
        }
    }

    public override string ToString() =>
        $"{(asks ? "Ask" : "Tell")} a {kind} router over {(isGroup ? "paths" : "references")} {count} times";

    // A group routes on the caller's thread, and so keeps the order of the caller's other messages. A Front keeps only
    // its own order. Tail-chopping sends from a timer, to random routees.
    private Letter Write(Turn item, string front)
    {
        var letter = item.Write(0, asks ? [new ReplyStep()] : []);
        return kind == RouterKind.TailChopping ? letter with { Lane = null, IsOptional = true }
            : isGroup ? letter
            : letter with { Lane = front };
    }

    // A round robin gets each message twice, so that the result does not depend on the routee with which it starts.
    private void Tell(ProgramActor actor, IActorRef router, Letter letter)
    {
        var note = actor.World.Seal(letter);
        router.Tell(note, actor.Reference);
        if (kind == RouterKind.RoundRobin)
            router.Tell(note, actor.Reference);
    }

    private Props PropsFor(IActorRef[] routees)
    {
        string[] paths = [.. routees.Select(routee => routee.Path.ToString())];
        return !isGroup ? Props.Create(() => new Front(kind, routees)) : kind switch
        {
            RouterKind.RoundRobin => new RoundRobinGroup(paths).Props(),
            RouterKind.Broadcast => new BroadcastGroup(paths).Props(),
            RouterKind.ScatterGather => new ScatterGatherFirstCompletedGroup(paths, Within).Props(),
            _ => new TailChoppingGroup(paths, Within, Interval).Props(),
        };
    }

    private sealed class Front : ReceiveActor
    {
        public Front(RouterKind kind, IActorRef[] routees)
        {
            RoutingLogic logic = kind switch
            {
                RouterKind.RoundRobin => new RoundRobinRoutingLogic(),
                RouterKind.Broadcast => new BroadcastRoutingLogic(),
                RouterKind.ScatterGather => new ScatterGatherFirstCompletedRoutingLogic(Within),
                _ => new TailChopping(Context.System.Scheduler, Within, Interval),
            };
            var router = new Router(logic, [.. routees.Select(Routee (routee) => new ActorRefRoutee(routee))]);
            ReceiveAny(message => router.Route(message, Sender));
        }
    }
}
