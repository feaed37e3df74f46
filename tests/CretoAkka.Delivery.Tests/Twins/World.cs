using System.Collections.Concurrent;
using Akka.Actor;

namespace CretoAkka.Delivery.Tests.Twins;

/// <summary>One run of a program on one network, and the state that its actors share. Thread-safe.</summary>
internal sealed class World(Network network)
{
    private readonly ConcurrentDictionary<long, Letter> _letters = [];
    private long _lastNumber;

    public Network Network => network;

    public RunLog Log { get; } = new();

    public string Describe(Note note) =>
        $"{note.Text.Length} characters{(note.Text == TextOf(note.Number, note.Text.Length) ? "" : ", changed")}"
        + $", {DescribeEnclosure(note)}";

    /// <summary>Runs a program to its end, or until a round hangs.</summary>
    public async Task<RunLog> RunAsync(ActorProgram program)
    {
        await network.StartAsync(name => Props.Create(() => new ProgramActor(this, name)));
        foreach (var (index, round) in program.Rounds.Index())
        {
            if (round.Death is { } death)
                await network.StopAsync(death);
            await network.BeginRoundAsync();
            foreach (var (number, flow) in round.Flows.Index())
                Start(flow, $"{index + 1}.{number + 1}");
            if (!await Log.WaitUntilCompleteAsync())
                break;
        }
        await network.StopAllAsync();
        return Log;
    }

    public Note Seal(Letter letter)
    {
        var number = Interlocked.Increment(ref _lastNumber);
        _letters[number] = letter;
        return new(number, TextOf(number, letter.Size), IEnclosure.For(letter.Id));
    }

    public Letter Open(Note note) => _letters[note.Number];

    public void ExpectDelivery(ActorName receiver, Letter letter)
    {
        if (network.IsAlive(receiver.Node))
            Log.Expect(RunLog.Delivery(receiver, letter.Id));
    }

    /// <summary>Returns work for an actor. The round does not end before the work has run.</summary>
    public Work Plan(ActorName actor, string what, Action<ProgramActor> action)
    {
        Log.Expect($"{actor} {what}");
        return new(self =>
        {
            action(self);
            Log.Complete($"{actor} {what}");
        });
    }

    /// <summary>Has an actor run an action, after the messages that are now in its mailbox.</summary>
    public void Execute(ActorName actor, string what, Action<ProgramActor> action) =>
        network.Find(actor.Node, actor).Tell(Plan(actor, what, action), ActorRefs.NoSender);

    // See Difference.ForwardedReply. Akka delivers such a reply locally, so it must keep its ignored member. Circuits
    // send it through the forwarding node, so it must lose that member.
    private string DescribeEnclosure(Note note)
    {
        if (note.Enclosure is not IEnclosure.Batch batch || !Open(note).IsDetourToOwnNode)
            return note.Enclosure?.Describe() ?? "no enclosure";
        var expected = network is PlainNetwork ? IEnclosure.Batch.SentSecret : null;
        return batch.Secret == expected
            ? (batch with { Secret = null }).Describe()
            : $"{batch.Describe()}, whose secret is wrong for a {network.GetType().Name}";
    }

    private static string TextOf(long number, int size) => new((char)('a' + (number % 26)), size);

    private void Start(Flow flow, string id) => Execute(
        flow.Actor, $"starts {id}", actor => new Turn(actor, id, ActorRefs.Nobody, null).Run(flow.Steps));
}
