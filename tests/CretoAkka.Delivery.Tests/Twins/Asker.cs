using Akka.Actor;

namespace CretoAkka.Delivery.Tests.Twins;

/// <summary>Asks on behalf of an actor, and logs the result. The first attempt leaves on the caller's thread.</summary>
internal sealed class Asker(ProgramActor actor)
{
    /// <summary>The timeout of an Ask that is answered. A run that hangs is given up much earlier.</summary>
    public static readonly TimeSpan LongTimeout = TimeSpan.FromMinutes(5);

    private const string NoAnswer = "no answer";

    private World World => actor.World;

    public async Task AskAsync(ActorName to, Letter letter, TimeSpan timeout)
    {
        World.ExpectDelivery(to, letter);
        Log(letter, await ResultOfAsync(AskUntilAdmittedAsync(to, letter, timeout), isRouted: false));
    }

    public async Task AskRouterAsync(IActorRef router, Letter letter) =>
        Log(letter, await ResultOfAsync(AskOnceAsync(router, letter, LongTimeout), isRouted: true));

    // On a busy machine, the circuit of a healthy peer can open too. A refused Ask was never sent, so it is repeated.
    // The retry is no longer ordered with the actor's other messages.
    private async Task<Note?> AskUntilAdmittedAsync(ActorName to, Letter letter, TimeSpan timeout)
    {
        var (from, network) = (actor.Name.Node, World.Network);
        while (true)
        {
            try
            {
                return await AskOnceAsync(actor.Find(to), letter, timeout);
            }
            catch (CircuitOpenException refusal) when (network.MayRefuse(from, to.Node, refusal))
            {
                World.Log.AddFault(new("Refusal", refusal.Message, Difference.DirectAsk));
                if (!network.IsAlive(to.Node))
                    return null;
                await network.WaitUntilClosedAsync(from, to.Node);
                letter = letter with { Lane = null };
            }
        }
    }

    private async Task<Note?> AskOnceAsync(IActorRef receiver, Letter letter, TimeSpan timeout)
    {
        var request = letter with { ReturnAddress = new(actor.Name, $"the reply to {letter.Id}") };
        try
        {
            return await receiver.Ask<Note>(World.Seal(request), timeout);
        }
        catch (AskTimeoutException)
        {
            return null;
        }
    }

    // Chance decides which routee answers first, so the result of a routed Ask does not name it.
    private async Task<string> ResultOfAsync(Task<Note?> ask, bool isRouted)
    {
        try
        {
            if (await ask is not { } note)
                return NoAnswer;
            var reply = World.Open(note);
            Inbox.CheckCausalOrder(World, reply);
            return $"{reply.Id} from {(isRouted ? "a routee" : reply.Author)}, {World.Describe(note)}";
        }
        catch (Exception failure)
        {
            return failure.GetType().Name;
        }
    }

    private void Log(Letter letter, string result) =>
        World.Log.Observe($"the Ask {letter.Id} of {actor.Name} ends with {result}");
}
