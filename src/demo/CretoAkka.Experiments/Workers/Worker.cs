using System.Collections.Concurrent;
using System.Text.Json;
using Akka.Actor;
using Akka.Remote;
using CretoAkka.Experiments.Measures;
using CretoAkka.Experiments.Traffic;
using CretoAkka.Replicas.Actors;

namespace CretoAkka.Experiments.Workers;

/// <summary>
/// A worker process of an experiment. It reads one command per line from standard input and replies to each. It exits
/// when the input ends, so that it does not outlive its parent.
/// </summary>
internal sealed class Worker(WorkerSpec spec, TextReader input, TextWriter output)
{
    private readonly ConcurrentQueue<CircuitChange> _changes = new();
    private readonly ArrivalLog _arrivals = new();

    /// <summary>Runs until there is no more input.</summary>
    public async Task<int> RunAsync()
    {
        var system = ActorSystem.Create(spec.Name, WorkerConfig.Of(spec));
        try
        {
            // Receivers also need the extension, because it sends the acks. Bare and naive traffic bypasses it.
            var circuits = PeerCircuits.Get(system);
            system.ActorOf(SinkActor.Props(_arrivals), SinkActor.Name);
            system.ActorOf(Props.Create(() => new CircuitWatcher(NoteCircuit)), "watcher");
            if (spec.Way == Way.Bare)
                system.ActorOf(Props.Create(() => new AssociationWatcher(NoteLoss)), "association-watcher");
            var way = await WayOf(system, circuits);
            await Say(new WorkerReady(((ExtendedActorSystem)system).Provider.DefaultAddress.Port ?? 0));
            await using var sender = way is null ? null : new Sender(way, spec.Peers.Select(peer => peer.Name));
            while (await input.ReadLineAsync() is { } line)
                await Obey(line, sender);
            await ((way as IAsyncDisposable)?.DisposeAsync() ?? ValueTask.CompletedTask);
        }
        finally
        {
            await system.Terminate();
        }
        return 0;
    }

    private async Task<ISendingWay?> WayOf(ActorSystem system, PeerCircuits circuits) => spec.Way switch
    {
        Way.Bare => await BareWay.StartAsync(system, spec.Peers),
        Way.Naive => new NaiveWay(system, circuits, spec.Peers),
        Way.Creto => new CretoWay(circuits, spec.Name, spec.Peers),
        _ => null,
    };

    private async Task Obey(string line, Sender? sender)
    {
        switch (line.Split(' ', 2))
        {
            case ["go"] when sender is not null:
                sender.Start();
                await Say(new WorkerReady(0));
                break;
            case ["sample"] when sender is not null:
                await Say(sender.Sample());
                break;
            case ["stop"] when sender is not null:
                await Say(await sender.StopAsync(_changes));
                break;
            case ["write", var file] when sender is null:
                await Say(new ReceiverReport(_arrivals.Write(file)));
                break;
            default:
                throw new ExperimentException($"A process of an experiment cannot obey '{line}'.");
        }
    }

    private void NoteCircuit(object happened)
    {
        if (happened is Circuits.CircuitProtocol.IEvent { Peer.Value: var peer })
            _changes.Enqueue(new CircuitChange(MachineClock.Now, peer, happened.GetType().Name));
    }

    private void NoteLoss(DisassociatedEvent lost) => _changes.Enqueue(
        new CircuitChange(MachineClock.Now, lost.RemoteAddress.System, nameof(DisassociatedEvent)));

    private async Task Say<T>(T answer)
    {
        await output.WriteLineAsync(JsonSerializer.Serialize(answer));
        await output.FlushAsync();
    }
}

/// <summary>
/// Passes Akka.Remote's disassociation events to a callback. They are a bare sender's only sign of a failure.
/// </summary>
internal sealed class AssociationWatcher : ReceiveActor
{
    public AssociationWatcher(Action<DisassociatedEvent> onEvent) => Receive(onEvent);

    /// <inheritdoc/>
    protected override void PreStart() => Context.System.EventStream.Subscribe(Self, typeof(DisassociatedEvent));

    /// <inheritdoc/>
    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);
}

/// <summary>Records the arrival of votes, and echoes pings.</summary>
internal sealed class SinkActor : ReceiveActor
{
    /// <summary>Its name, below /user.</summary>
    public const string Name = "sink";

    public SinkActor(ArrivalLog log) => Receive<Vote>(vote =>
    {
        if (vote.Key == Vote.PingKey)
            Sender.Tell(vote);
        else
            log.Add(new Arrival(vote.Key, vote.Version, vote.Stamp, MachineClock.Now));
    });

    public static Props Props(ArrivalLog log) => Akka.Actor.Props.Create(() => new SinkActor(log));
}
