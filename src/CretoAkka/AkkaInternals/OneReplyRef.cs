using System.Collections.Immutable;
using System.Globalization;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Dispatch.SysMsg;

namespace CretoAkka.AkkaInternals;

/// <summary>
/// The sender of one request. It looks like the reference of an <c>Ask</c>, but has no task and no timer. Thread-safe.
/// </summary>
/// <param name="system">The actor system.</param>
/// <param name="prefix">The beginning of the name.</param>
/// <param name="number">Its end. No other reference below <c>/temp</c> may have both, in any process.</param>
internal abstract class OneReplyRef(ExtendedActorSystem system, string prefix, long number) : MinimalActorRef
{
    private IInternalActorRef[]? _watchers = []; // Null after the end.
    private bool _isPublished;

    /// <summary>Compares as Akka does, but needs no path for a <see cref="OneReplyRef"/>.</summary>
    public static IEqualityComparer<IActorRef> Comparer { get; } = EqualityComparer<IActorRef>.Create(
        static (one, other) => one is OneReplyRef || other is OneReplyRef ? one == other : Equals(one, other),
        static one => one is OneReplyRef ? RuntimeHelpers.GetHashCode(one) : one.GetHashCode());

    /// <summary>The path. It is created on first use, because most requests never need it.</summary>
    public sealed override ActorPath Path => field ??=
        system.Provider.TempContainer.Path / string.Create(CultureInfo.InvariantCulture, $"{prefix}{number}");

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
