using System.Collections.Immutable;
using Akka.Actor;
using Akka.Dispatch.SysMsg;

namespace CretoAkka.AkkaInternals;

/// <summary>
/// The sender of one request. It looks like the reference of an <c>Ask</c>, but has no task and no timer. Thread-safe.
/// </summary>
/// <param name="system">The actor system.</param>
/// <param name="name">A name that no other reference below <c>/temp</c> has, in this process or a later one.</param>
internal abstract class OneReplyRef(ExtendedActorSystem system, string name) : MinimalActorRef
{
    private IInternalActorRef[]? _watchers = []; // Null after the end.
    private bool _isPublished;

    /// <inheritdoc/>
    public sealed override ActorPath Path { get; } = system.Provider.TempContainer.Path / name;

    /// <inheritdoc/>
    public sealed override IActorRefProvider Provider => system.Provider;

    /// <summary>Lets a reply over plain Akka.Remote find this reference by its path.</summary>
    public void Publish()
    {
        _isPublished = true;
        Provider.RegisterTempActor(this, Path);
    }

    /// <summary>Notifies the watchers. Later watchers are notified at once, on their own thread.</summary>
    public void End()
    {
        if (_isPublished)
            Provider.UnregisterTempActor(Path);
        foreach (var watcher in Interlocked.Exchange(ref _watchers, null) ?? [])
            Notify(watcher);
    }

    /// <inheritdoc/>
    public sealed override void SendSystemMessage(ISystemMessage message)
    {
        if (message is Watch { Watcher: var watcher }
            && !ImmutableInterlocked.Update(ref _watchers, With, watcher))
            Notify(watcher);
    }

    private static IInternalActorRef[]? With(IInternalActorRef[]? all, IInternalActorRef one) =>
        all is null ? null : [.. all, one];

    private void Notify(IInternalActorRef watcher) =>
        watcher.SendSystemMessage(new DeathWatchNotification(this, existenceConfirmed: true, addressTerminated: false));
}
