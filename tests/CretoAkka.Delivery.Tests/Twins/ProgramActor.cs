using Akka.Actor;

namespace CretoAkka.Delivery.Tests.Twins;

/// <summary>The class of all actors in a program. It logs each message, and runs that message's steps.</summary>
internal sealed class ProgramActor(World world, ActorName name) : UntypedActor, IWithUnboundedStash
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(10);

    private readonly Dictionary<ActorName, string> _lastTold = [];
    private string? _awaitedReply;

    public IStash Stash { get; set; } = null!;

    public World World => world;

    public ActorName Name => name;

    public IActorRef Reference { get; } = Context.Self;

    public Inbox Inbox { get; } = new(world, name);

    public static IActorRef CreateChild(Props props) => Context.ActorOf(props);

    public IActorRef Find(ActorName other) => world.Network.Find(name.Node, other);

    /// <summary>Registers a message that this actor is about to tell or forward.</summary>
    public Note Post(ActorName to, Letter letter)
    {
        _lastTold[to] = letter.Id;
        world.ExpectDelivery(to, letter);
        return world.Seal(letter);
    }

    public string? LastToldTo(ActorName receiver) => _lastTold.GetValueOrDefault(receiver);

    public void StashUntil(string replyId) => _awaitedReply = replyId;

    /// <summary>Awaits a task inside the current handler. The mailbox fills meanwhile.</summary>
    public void Await(string id, Task task, Action then)
    {
        var work = world.Plan(name, $"gets past the await in {id}", _ => then());
        RunTask(async () =>
        {
            await task;
            work.Run(this);
        });
    }

    public void PipeToSelf(string id, Task task, Action? then = null)
    {
        var work = world.Plan(name, $"gets the result of {id}", _ => then?.Invoke());
        _ = task.PipeTo(Reference, success: () => work);
    }

    public void OnNextTick(string id, Action action) => Context.System.Scheduler.ScheduleTellOnce(
        Tick, Reference, world.Plan(name, $"gets the tick after {id}", _ => action()), Reference);

    protected override void OnReceive(object message)
    {
        if (_awaitedReply is null)
        {
            Handle(message, passesStash: false);
        }
        else if (message is Note note && world.Open(note).Id == _awaitedReply)
        {
            _awaitedReply = null;
            Stash.UnstashAll();
            Handle(message, passesStash: true);
        }
        else
        {
            Stash.Stash();
        }
    }

    protected override void PreRestart(Exception reason, object message) =>
        world.Log.AddFault(new("Exception", $"{name} threw {reason.GetType().Name}: {reason.Message}"));

    private void Handle(object message, bool passesStash)
    {
        if (message is Work work)
        {
            work.Run(this);
        }
        else if (message is Note note)
        {
            var letter = world.Open(note);
            Inbox.Add(note, passesStash ? letter with { Lane = null } : letter, Sender);
            letter.Handle(new(this, letter.Id, Sender, letter.ReturnAddress));
            world.Log.Complete(RunLog.Delivery(name, letter.Id));
        }
        else
        {
            world.Log.AddFault(new("Stray message", $"{name} got {message}"));
        }
    }
}

/// <summary>Code that an actor of the same node runs when it gets this message.</summary>
internal sealed record Work(Action<ProgramActor> Run) : INoSerializationVerificationNeeded;
