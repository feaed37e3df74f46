using Akka.Actor;

namespace CretoAkka.TestSupport.Dashboard;

/// <summary>A target that takes 5 ms of virtual time for each message.</summary>
internal sealed class SlowWorker : ReceiveActor
{
    public SlowWorker(TimeProvider time) => ReceiveAnyAsync(_ =>
    {
        var done = new TaskCompletionSource();
        time.CreateTimer(_ => done.SetResult(), null, TimeSpan.FromMilliseconds(5), Timeout.InfiniteTimeSpan);
        return done.Task;
    });

    public static Props Props(TimeProvider time) => Akka.Actor.Props.Create(() => new SlowWorker(time));

    /// <summary>Sends more than this worker can handle in one step of the virtual network.</summary>
    public static void Flood(PeerCircuits sender, PeerId worker)
    {
        for (var i = 0; i < 3; i++)
            sender.Send(worker, new byte[2000]);
    }
}
