using Akka.Actor;
using CretoAkka.Configuration;

namespace CretoAkka.Benchmarks.Cases;

/// <summary>Pings another actor as often as a session sends heartbeats, and answers pings.</summary>
internal sealed class Heartbeats : UntypedActor, IWithTimers
{
    public ITimerScheduler Timers { get; set; } = null!;

    protected override void OnReceive(object message)
    {
        if (message is IActorRef peer)
        {
            peer.Tell("ping");
            Timers.StartSingleTimer("heartbeat", peer, CretoSettings.Reference.Session.KeepAlive);
        }
        else if (message is "ping")
            Sender.Tell("pong");
    }
}
