using Akka.Actor;
using CretoAkka.Quorums;
using static CretoAkka.Delivery.Tests.Raft.RaftProtocol;

namespace CretoAkka.Delivery.Tests.Raft;

/// <summary>Passes messages, ticks and advice to a <see cref="RaftNode"/>.</summary>
internal sealed class RaftActor(RaftNode node) : UntypedActor, IWithTimers
{
    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(RaftNode node) => Akka.Actor.Props.Create(() => new RaftActor(node));

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(QuorumProtocol.PrimarySuspected));
        Timers.StartPeriodicTimer(nameof(Tick), new Tick(), RaftNode.TickInterval);
        Self.Tell(new Tick());
    }

    protected override void OnReceive(object message) => node.Handle(message, Sender);
}
