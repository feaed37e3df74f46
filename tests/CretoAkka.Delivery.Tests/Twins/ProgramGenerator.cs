using CretoAkka.Delivery.Tests.RandomFaults;

namespace CretoAkka.Delivery.Tests.Twins;

/// <summary>Draws programs whose deliveries and results over plain Akka.Remote do not depend on timing.</summary>
/// <remarks>
/// Every request gets one reply, or equal ones. No program deadlocks: in each round only one actor may await, stash or
/// be held, and nothing that it waits for passes through its own mailbox.
/// </remarks>
internal sealed class ProgramGenerator
{
    private const int MaxDepth = 2;

    private readonly Random _random;
    private readonly Layout _layout;
    private char? _dead;
    private ActorName _blocker;

    private ProgramGenerator(long seed, Layout layout) =>
        (_random, _layout) = (new((int)(seed % int.MaxValue)), layout);

    private IEnumerable<char> Living => ActorName.Nodes.Where(node => node != _dead);

    public static ActorProgram Draw(long seed, Layout layout) => new ProgramGenerator(seed, layout).Program();

    private ActorProgram Program()
    {
        var count = _random.Next(2, 4);
        var fatalRound = OneIn(3) ? _random.Next(count) : -1;
        var rounds = Enumerable.Range(0, count).Select(index => Round(index == fatalRound)).ToList();
        return new([.. rounds, ClosingRound()]);
    }

    private Round Round(bool isFatal)
    {
        var death = isFatal ? new Death(Pick(Living), IsNoticed: !OneIn(4)) : null;
        _dead ??= death?.Node;
        _blocker = new(Pick(Living), OneIn(4) ? 1 : 0);
        var starters = Enumerable.Range(0, _random.Next(1, 3)).Select(_ => Pick(Living.SelectMany(ActorName.AllOf)));
        return new(death, [.. starters.Prepend(_blocker).Select(actor => new Flow(actor, Handler(actor, 0)))]);
    }

    // A last message on every link, so that a duplicate has arrived before the run ends.
    private Round ClosingRound() => new(null, [.. Living.Select(ActorName.TargetOf).Select(target =>
        new Flow(target, [.. RemoteActors(target).Select(other => new TellStep(other))]))]);

    private List<Step> Handler(ActorName at, int depth)
    {
        if (depth >= MaxDepth)
            return [];
        var steps = Enumerable.Range(0, _random.Next(1, 3)).Select(_ => Action(at, depth)).ToList();
        if (at == _blocker && !OneIn(4))
            steps.Add(Wait(at, depth));
        return steps;
    }

    // A step after which the actor takes its next message at once.
    private Step Action(ActorName at, int depth) => _random.Next(_dead is null ? 20 : 25) switch
    {
        < 4 => Burst(at, Receiver(at), depth),
        < 7 => Request(at, Receiver(at), stashes: false, depth),
        < 10 => Ask(at, Receiver(at), awaits: false, depth),
        < 14 => ManyAsks(at, Receiver(at)),
        14 when depth == 0 => new StreamStep(Pick(RemoteTargets(at)), _random.Next(40, 60), size: 40_000),
        < 22 => Route(),
        22 => new TellStep(ActorName.TargetOf(_dead!.Value), _random.Next(1, 20), Size()),
        23 => new UnansweredAskStep(ActorName.TargetOf(_dead!.Value)),
        _ => new UnansweredAskStep(Pick(Neighbours(at)))
        {
            Handler = [new ForwardStep(ActorName.TargetOf(_dead!.Value), Size())],
        },
    };

    // A step that keeps the round's blocker from its other messages.
    private Step Wait(ActorName at, int depth) => _random.Next(5) switch
    {
        < 2 => Ask(at, Receiver(at), awaits: true, depth),
        2 => Request(at, Receiver(at), stashes: true, depth),
        3 => Hold(at, Pick(RemoteTargets(at))),
        _ => AwaitHelper(at, Pick(RemoteTargets(at))),
    };

    private TellStep Burst(ActorName at, ActorName to, int depth) => new(to, Count(), Size())
    {
        Handler = OneIn(2) && to.Node != at.Node ? [new TellStep(at.Target, Count(), Size())] : Handler(to, depth + 1),
    };

    private RequestStep Request(ActorName at, ActorName to, bool stashes, int depth) => new(to, stashes)
    {
        Handler = Answer(to, new(at, IsBlocked: stashes, IsOneOfMany: false), depth),
        Then = Continuation(at, depth),
    };

    private AskStep Ask(ActorName at, ActorName to, bool awaits, int depth) => new(to, 1, Size(), awaits)
    {
        Handler = Answer(to, new(at, IsBlocked: awaits, IsOneOfMany: false), depth),
        Then = Continuation(at, depth),
    };

    private AskStep ManyAsks(ActorName at, ActorName to) => new(to, _random.Next(20, 100), Size(), awaits: false)
    {
        Handler = Answer(to, new(at, IsBlocked: false, IsOneOfMany: true), depth: 1),
    };

    private HoldStep Hold(ActorName at, ActorName peer) =>
        new(peer) { Handler = [Flood(at.Target, then: new ReleaseStep())] };

    // The handler awaits a helper, which needs a reply from a peer that is filling the mailbox of this node's target.
    private AskStep AwaitHelper(ActorName at, ActorName peer) => new(at with { Number = 2 }, 1, 0, awaits: true)
    {
        Handler =
        [
            new RequestStep(peer, stashes: false) { Handler = [Flood(at.Target, then: Reply())], Then = [Reply()] },
        ],
    };

    private TickStep Flood(ActorName to, Step then) => new(to, _random.Next(10, 16), size: 60_000) { Then = [then] };

    private RouteStep Route()
    {
        var kind = Pick(Enum.GetValues<RouterKind>());
        var asks = kind is RouterKind.ScatterGather or RouterKind.TailChopping
            || (kind == RouterKind.Broadcast && OneIn(2));
        return new(kind, isGroup: OneIn(3), asks, count: _random.Next(4, 10));
    }

    private List<Step> Continuation(ActorName at, int depth) =>
        depth + 1 < MaxDepth && OneIn(2) ? [Action(at, depth + 1)] : [];

    // A handler that leads to exactly one reply.
    private List<Step> Answer(ActorName at, Requester requester, int depth)
    {
        var next = Receiver(at, avoidsBlocker: requester.IsBlocked);
        return _random.Next(depth < MaxDepth ? 7 : 4) switch
        {
            0 => [Reply()],
            1 or 2 when at != requester.Name.Target =>
                [new TellStep(requester.Name.Target, requester.IsOneOfMany ? 1 : Count(), Size()), Reply()],
            < 4 => [new ForwardStep(Pick(RemoteTargets(at)), size: 8000), Reply()],
            < 6 => [new ForwardStep(next, Size()) { Handler = Answer(next, requester, depth + 1) }],
            _ => [Delegate(next, Answer(next, requester with { Name = at }, depth + 1))],
        };
    }

    // Gets a reply from another actor first, and then replies.
    private Step Delegate(ActorName to, List<Step> answer) => OneIn(2)
        ? new AskStep(to, 1, 0, awaits: false) { Handler = answer, Then = [Reply()] }
        : new RequestStep(to, stashes: false) { Handler = answer, Then = [Reply()] };

    private ReplyStep Reply() => new(Size(), isPiped: OneIn(5));

    // Two of three receivers are on another node.
    private ActorName Receiver(ActorName at, bool avoidsBlocker = false)
    {
        var remote = RemoteActors(at).Where(IsFree).ToList();
        return Pick(remote.Count == 0 || OneIn(3) ? Neighbours(at).Where(IsFree) : remote);

        bool IsFree(ActorName actor) => !avoidsBlocker || actor != _blocker;
    }

    private static IEnumerable<ActorName> Neighbours(ActorName at) => ActorName.AllOf(at.Node).Except([at]);

    private IEnumerable<ActorName> RemoteTargets(ActorName at) => Living.Except([at.Node]).Select(ActorName.TargetOf);

    private IEnumerable<ActorName> RemoteActors(ActorName at) =>
        RemoteTargets(at).SelectMany(target => ActorName.KnownOf(target.Node, _layout));

    private int Count() => Pick([1, 3, 20, 100]);

    private int Size() => Pick([0, 100, 1000, 8000]);

    private bool OneIn(int chances) => _random.Next(chances) == 0;

    private T Pick<T>(IEnumerable<T> choices)
    {
        var list = choices.ToList();
        return list[_random.Next(list.Count)];
    }

    /// <param name="IsBlocked">Whether the round's blocker waits for the reply.</param>
    /// <param name="IsOneOfMany">Whether the request is part of a burst. Its handler then sends no burst.</param>
    private sealed record Requester(ActorName Name, bool IsBlocked, bool IsOneOfMany);
}
