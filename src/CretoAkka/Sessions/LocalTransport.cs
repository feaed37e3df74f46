using Akka.Actor;
using CretoAkka.AkkaInternals;
using CretoAkka.Wire;

namespace CretoAkka.Sessions;

/// <summary>
/// Sends to a peer that is an actor of this actor system, or whose reference the application maintains. Thread-safe.
/// </summary>
/// <param name="target">The actor.</param>
/// <param name="onlyReportsCount">Whether a message that nobody confirms proves nothing.</param>
internal sealed class LocalTransport(IActorRef target, bool onlyReportsCount) : IPeerTransport
{
    private volatile IActorRef _actor = target;
    private volatile LiveActor? _live;

    /// <summary>The actor of the peer.</summary>
    public IActorRef Actor => _actor;

    /// <summary>The sender of the latest message, kept so that the next one from its actor allocates none.</summary>
    public IActorRef? LastSender { get; set; }

    /// <summary>Whether only reports of the application show that the peer is healthy.</summary>
    public bool OnlyReportsCount { get; private set; } = onlyReportsCount;

    /// <inheritdoc/>
    public string Target => _actor.Path.ToStringWithoutAddress();

    /// <inheritdoc/>
    public bool IsUp => _live?.IsStill(_actor) == true || IsAlive(_actor);

    /// <inheritdoc/>
    public bool CarriesSessions => false;

    /// <summary>Sends to another actor from now on.</summary>
    /// <returns>This transport.</returns>
    public LocalTransport Use(IActorRef target, bool onlyReportsCount)
    {
        (_actor, OnlyReportsCount) = (target, onlyReportsCount);
        return this;
    }

    /// <inheritdoc/>
    public void Tell(SessionProtocol.IInbound message, IActorRef sender) =>
        throw new InvalidOperationException("A local peer has no session.");

    /// <inheritdoc/>
    public void TellPlain(object payload, IActorRef sender) => _actor.Tell(payload, sender);

    /// <inheritdoc/>
    public void MoveTo(string address) =>
        throw new InvalidOperationException("A local peer has no address.");

    /// <inheritdoc/>
    public void Resolve()
    {
        // There is nothing to resolve.
    }

    private bool IsAlive(IActorRef actor)
    {
        _live = LiveActor.Of(actor);
        return !LiveActor.HasStopped(actor);
    }
}
