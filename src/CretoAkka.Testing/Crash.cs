using Akka.Actor;
using Akka.Dispatch;
using CretoAkka.AkkaInternals;

namespace CretoAkka.Testing;

/// <summary>
/// Terminates an actor system without running the application's actors on the default dispatcher again. All other
/// actors stop normally, so that the system releases its resources.
/// </summary>
internal sealed class Crash(ExtendedActorSystem system)
{
    // Abandoning an actor can involve other threads. It waits for Terminate, because the other nodes are idle by then,
    // and so their history does not depend on those threads.
    private readonly List<IActorRef> _toAbandon = [];
    private bool _isTerminating;

    /// <summary>Begins the termination. Stopping the guardian directly skips the coordinated shutdown.</summary>
    public Task Terminate()
    {
        _isTerminating = true;
        _toAbandon.ForEach(Abandon);
        system.Guardian.Stop();
        return system.WhenTerminated;
    }

    /// <summary>Runs a mailbox of the default dispatcher, unless it belongs to the application.</summary>
    public void Run(IRunnable mailbox)
    {
        if (MailboxStep.OwnerOf(mailbox) is not { } actor || !IsOfApplication(actor))
            MailboxStep.Run(mailbox);
        else if (_isTerminating)
            Abandon(actor);
        else
            _toAbandon.Add(actor);
    }

    private static bool IsOfApplication(IActorRef actor) =>
        actor.Path.Elements is ["user", var top, ..] && !SupervisorName.Is(top);

    // The actor cannot stop its own children, so this method stops those that run on other dispatchers. The parent is
    // told afterwards, so that the system does not terminate while they still run.
    private void Abandon(IActorRef actor)
    {
        var stopped = LiveActor.Descendants(actor)
            .Where(descendant => descendant.Dispatcher != Dispatchers.DefaultDispatcherId)
            .Select(descendant => StopAsync(descendant.Actor));
        _ = Task.WhenAll(stopped).ContinueWith(
            _ => LiveActor.ReportStopped(actor), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default);
    }

    private Task<bool> StopAsync(IActorRef actor)
    {
        system.Stop(actor);
        return actor.WatchAsync();
    }
}
