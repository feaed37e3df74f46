using Akka.Actor;

namespace CretoAkka.Delivery.Tests.Twins;

/// <summary>The context in which a step runs: the actor, and the message that it handles.</summary>
/// <param name="Id">The ID of the step, and of the message that the step sends.</param>
/// <param name="Sender">The sender of the handled message. A continuation still replies to it.</param>
internal sealed record Turn(ProgramActor Actor, string Id, IActorRef Sender, ReturnAddress? ReturnAddress)
{
    public void Run(IReadOnlyList<Step> steps) => Run(steps, "");

    public void Continue(IReadOnlyList<Step> steps) => Run(steps, "then");

    /// <summary>Returns the turn for one of a step's messages.</summary>
    public Turn Item(int index, int count) => count == 1 ? this : this with { Id = $"{Id}#{index}" };

    public Letter Write(int size, IReadOnlyList<Step> handler) =>
        new(Id, Actor.Name, size, turn => turn.Run(handler)) { Lane = Actor.Name.ToString() };

    public void Tell(ActorName to, Letter letter) => Actor.Find(to).Tell(Actor.Post(to, letter), Actor.Reference);

    private void Run(IReadOnlyList<Step> steps, string prefix)
    {
        foreach (var (index, step) in steps.Index())
            step.Run(this with { Id = $"{Id}/{prefix}{index + 1}" });
    }
}
