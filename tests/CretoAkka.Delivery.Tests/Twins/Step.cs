using Akka.Actor;

namespace CretoAkka.Delivery.Tests.Twins;

/// <summary>One statement of a handler. A step that sends a message also says how the receiver handles it.</summary>
internal abstract class Step
{
    /// <summary>The steps that the receiver of this step's message runs.</summary>
    public IReadOnlyList<Step> Handler { get; init; } = [];

    /// <summary>The steps that the same actor runs when this step is complete.</summary>
    public IReadOnlyList<Step> Then { get; init; } = [];

    public static IEnumerable<string> Describe(IReadOnlyList<Step> steps, string indent, string prefix = "") =>
        steps.SelectMany((step, i) => Describe(step.Handler, indent + "  ")
            .Concat(Describe(step.Then, indent + "  ", "then"))
            .Prepend($"{indent}{prefix}{i + 1}: {step}"));

    public abstract void Run(Turn turn);
}

/// <summary>Tells a burst. The handler runs for the first message, so its own bursts cross this one.</summary>
internal sealed class TellStep(ActorName to, int count = 1, int size = 0) : Step
{
    public override void Run(Turn turn)
    {
        for (var i = 0; i < count; i++)
            turn.Tell(to, turn.Item(i, count).Write(size, i == 0 ? Handler : []));
    }

    public override string ToString() => $"Tell {to} {count} x {size}";
}

/// <summary>Tells a message on each tick of a timer, as heartbeats or blocks of a file are sent.</summary>
internal sealed class TickStep(ActorName to, int count, int size) : Step
{
    public override void Run(Turn turn) => Tick(turn, 0);

    public override string ToString() => $"Tell {to} {count} x {size}, by a timer";

    private void Tick(Turn turn, int index)
    {
        var item = turn.Item(index, count);
        turn.Tell(to, item.Write(size, []));
        if (index + 1 < count)
            turn.Actor.OnNextTick(item.Id, () => Tick(turn, index + 1));
        else
            turn.Continue(Then);
    }
}

/// <summary>Forwards the current request, so that the next receiver can reply to it.</summary>
internal sealed class ForwardStep(ActorName to, int size) : Step
{
    public override void Run(Turn turn)
    {
        var (node, address) = (turn.Actor.Name.Node, turn.ReturnAddress!);
        var isDetour = address.IsDetour || (address.Requester.Node != node && to.Node != node);
        var letter = turn.Write(size, Handler) with { ReturnAddress = address with { IsDetour = isDetour } };
        turn.Actor.Find(to).Forward(turn.Actor.Post(to, letter));
    }

    public override string ToString() => $"Forward {size} to {to}";
}

/// <summary>Replies to the current request, directly or with <c>PipeTo</c>.</summary>
internal sealed class ReplyStep(int size = 0, bool isPiped = false) : Step
{
    public override void Run(Turn turn)
    {
        var address = turn.ReturnAddress!;
        var note = turn.Actor.World.Seal(new Letter(address.ReplyId, turn.Actor.Name, size, _ => address.OnReply())
        {
            ReturnAddress = address,
            IsReply = true,
            Lane = isPiped ? null : turn.Actor.Name.ToString(),
            Follows = turn.Actor.LastToldTo(address.Requester.Target),
        });
        if (isPiped)
            _ = Task.Run(() => note).PipeTo(turn.Sender, turn.Actor.Reference);
        else
            turn.Sender.Tell(note, turn.Actor.Reference);
    }

    public override string ToString() => $"Reply {size}{(isPiped ? " with PipeTo" : "")}";
}

/// <summary>Tells a request and expects a reply. The actor may stash all other messages until then.</summary>
internal sealed class RequestStep(ActorName to, bool stashes) : Step
{
    public override void Run(Turn turn)
    {
        var address = new ReturnAddress(turn.Actor.Name, $"the reply to {turn.Id}")
        {
            OnReply = () => turn.Continue(Then),
        };
        turn.Actor.World.Log.Expect(RunLog.Delivery(turn.Actor.Name, address.ReplyId));
        turn.Tell(to, turn.Write(0, Handler) with { ReturnAddress = address });
        if (stashes)
            turn.Actor.StashUntil(address.ReplyId);
    }

    public override string ToString() => $"Tell {to} a request{(stashes ? ", and Stash until it replies" : "")}";
}

/// <summary>A slow handler: it tells a message, and is held until that leads to a <see cref="ReleaseStep"/>.</summary>
internal sealed class HoldStep(ActorName to) : Step
{
    public override void Run(Turn turn)
    {
        var released = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var address = new ReturnAddress(turn.Actor.Name, turn.Id) { OnReply = () => released.TrySetResult() };
        turn.Tell(to, turn.Write(0, Handler) with { ReturnAddress = address });
        turn.Actor.Await(turn.Id, released.Task, () => turn.Continue(Then));
    }

    public override string ToString() => $"Tell {to}, and hold the handler until it is released";
}

/// <summary>Ends a <see cref="HoldStep"/>, without a message.</summary>
internal sealed class ReleaseStep : Step
{
    public override void Run(Turn turn) => turn.ReturnAddress!.OnReply();

    public override string ToString() => "Release the handler";
}
