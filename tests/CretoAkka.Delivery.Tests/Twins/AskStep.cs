namespace CretoAkka.Delivery.Tests.Twins;

/// <summary>
/// Starts several Asks at once, and awaits them in the handler or pipes their completion to the actor.
/// </summary>
internal sealed class AskStep(ActorName to, int count, int size, bool awaits) : Step
{
    public override void Run(Turn turn)
    {
        var asks = Task.WhenAll(Enumerable.Range(0, count).Select(i =>
            new Asker(turn.Actor).AskAsync(to, turn.Item(i, count).Write(size, Handler), Asker.LongTimeout)));
        if (awaits)
            turn.Actor.Await(turn.Id, asks, () => turn.Continue(Then));
        else
            turn.Actor.PipeToSelf(turn.Id, asks, () => turn.Continue(Then));
    }

    public override string ToString() => $"Ask {to} {count} x {size}, and {(awaits ? "await" : "PipeTo")}";
}

/// <summary>An Ask to a dead node. No reply can come, so its timeout may be short.</summary>
internal sealed class UnansweredAskStep(ActorName to) : Step
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(100);

    public override void Run(Turn turn) =>
        turn.Actor.PipeToSelf(turn.Id, new Asker(turn.Actor).AskAsync(to, turn.Write(0, Handler), Timeout));

    public override string ToString() => $"Ask {to}, with a short timeout";
}

/// <summary>
/// Readers keep asking a server for large blocks. A third of the way through, the server tells a heartbeat to the
/// target on the readers' node. It must be there after two thirds, while the replies still stream.
/// </summary>
internal sealed class StreamStep(ActorName server, int readers, int size) : Step
{
    private const int ReadsEach = 6;

    public override void Run(Turn turn)
    {
        var (client, third) = (turn.Actor.Name.Target, readers * ReadsEach / 3);
        var (served, answered, heartbeat) = (0, 0, $"{turn.Id}/heartbeat");
        turn.Actor.PipeToSelf(turn.Id, Task.WhenAll(Enumerable.Range(0, readers).Select(ReadAsync)));

        void Serve(Turn read)
        {
            if (++served == third)
                new TellStep(client).Run(read with { Id = heartbeat });
            new ReplyStep(size).Run(read);
        }

        async Task ReadAsync(int reader)
        {
            for (var i = 0; i < ReadsEach; i++)
            {
                var read = new Letter($"{turn.Id}#{reader}#{i}", turn.Actor.Name, 0, Serve);
                await new Asker(turn.Actor).AskAsync(server, read, Asker.LongTimeout).ConfigureAwait(false);
                if (Interlocked.Increment(ref answered) == 2 * third)
                    turn.Actor.World.Execute(client, $"checks {heartbeat}", CheckProgress);
            }
        }

        void CheckProgress(ProgramActor target) => target.Inbox.CheckProgress(heartbeat, server, passedBy: third);
    }

    public override string ToString() => $"Ask {server} for blocks of {size} with {readers} readers";
}
