using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using Akka.Remote;

namespace CretoAkka.Sockets.Tests.Support;

/// <summary>An actor system on Akka.Remote, with an actor that returns each message.</summary>
internal sealed class EchoNode(ExtendedActorSystem system)
{
    private readonly IActorRef _echo = system.ActorOf(Props.Create(() => new Echo()), "echo");

    public ActorSystem System => system;

    public Address Address { get; } = system.Provider.DefaultAddress;

    public Recorder Log { get; } = new(system, typeof(LogEvent));

    public Recorder Disassociations { get; } = new(system, typeof(DisassociatedEvent));

    /// <summary>Asks a peer once. Returns false if the association ends first.</summary>
    public async Task<bool> ReachesAsync(Address peer)
    {
        var before = Disassociations.Messages.Count;
        var answer = AskAsync(peer);
        await Await.ThatAsync(() => answer.IsCompleted || Disassociations.Messages.Count > before, "the attempt ended");
        return answer.IsCompletedSuccessfully;
    }

    /// <summary>Asks a peer repeatedly. Returns true when it answers, or false when the condition holds.</summary>
    public async Task<bool> ConnectsAsync(Address peer, Func<bool>? isRefused = null)
    {
        var answers = new List<Task>();
        await Await.ThatAsync(() => isRefused?.Invoke() == true || AskAgain(), "the peer answered");
        return IsAnswered();

        bool IsAnswered() => answers.Exists(answer => answer.IsCompletedSuccessfully);

        bool AskAgain()
        {
            answers.Add(AskAsync(peer));
            return IsAnswered();
        }
    }

    private async Task AskAsync(Address peer) =>
        await system.ActorSelection(_echo.Path.ToStringWithAddress(peer)).Ask<string>("hello", Await.Limit);

    private sealed class Echo : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(message);
    }
}

/// <summary>Records the events of one type, on the thread that publishes them.</summary>
internal sealed class Recorder : MinimalActorRef
{
    public Recorder(ActorSystem system, Type events)
    {
        Provider = ((ExtendedActorSystem)system).Provider;
        Path = Provider.TempPath();
        system.EventStream.Subscribe(this, events);
    }

    public override ActorPath Path { get; }

    public override IActorRefProvider Provider { get; }

    public ConcurrentQueue<string> Messages { get; } = [];

    public Action? OnEvent { get; set; }

    public bool Says(string text) => Messages.Any(message => message.Contains(text, StringComparison.Ordinal));

    protected override void TellInternal(object message, IActorRef sender)
    {
        Messages.Enqueue($"{message}");
        OnEvent?.Invoke();
    }
}
