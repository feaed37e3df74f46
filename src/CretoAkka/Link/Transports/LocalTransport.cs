using CretoAkka.Sessions;
using Akka.Actor;
using CretoAkka.AkkaInternals;
using CretoAkka.Wire;

namespace CretoAkka.Transports;

/// <summary>
/// Sends to a peer that is a plain actor reference: a local actor, or a reference that the application keeps up to
/// date. Thread-safe.
/// </summary>
/// <param name="target">The actor that represents the peer and receives its messages.</param>
/// <param name="onlyReportsCount">
/// Whether a probe succeeds only if the application reports a success. If false, a probe also succeeds when its timeout
/// passes without a reported failure.
/// </param>
internal sealed class LocalTransport(IActorRef target, bool onlyReportsCount) : IPeerTransport
{
    private volatile IActorRef _actor = target;
    private volatile LiveActor? _live;

    /// <summary>The actor of the peer.</summary>
    public IActorRef Actor => _actor;

    /// <summary>
    /// The sender reference of the latest message. It is cached, so that the next message from the same actor needs no
    /// allocation.
    /// </summary>
    public IActorRef? LastSender { get; set; }

    /// <summary>
    /// Whether a probe succeeds only if the application reports a success, rather than when no failure is reported.
    /// </summary>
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
        _actor = target;
        OnlyReportsCount = onlyReportsCount;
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
