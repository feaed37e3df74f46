using System.Diagnostics;
using Akka.Actor;
using Akka.Dispatch.SysMsg;
using Akka.Routing;

namespace CretoAkka.AkkaInternals;

/// <summary>
/// A stand-in that can tell an <c>Ask</c> that was called on it from an <c>Ask</c> that was only passed on to it.
/// </summary>
/// <remarks>
/// Akka's <c>Ask</c> reads <see cref="Provider"/> of the reference that it was called on, and then tells the message on
/// the same thread. An actor or a router that passes the message on reads no provider. The stack could not show this
/// difference, because optimized code removes the frames of a router through tail calls.
/// </remarks>
internal abstract class AskAwareRef(ActorPath path, IActorRef first) : StandInRef(path, first)
{
    [ThreadStatic]
    private static AskAwareRef? _asked;

    /// <inheritdoc/>
    public sealed override IActorRefProvider Provider
    {
        get
        {
            _asked = this;
            return base.Provider;
        }
    }

    /// <inheritdoc/>
    public sealed override void SendSystemMessage(ISystemMessage message)
    {
        _asked = null; // WatchAsync reads the provider too, and tells nothing.
        base.SendSystemMessage(message);
    }

    /// <summary>Returns whether an <c>Ask</c> has the type of those that Akka's routers call.</summary>
    protected static bool MayBeOfRouter(IActorRef ask) => ask is FutureActorRef<object>;

    /// <summary>
    /// Returns whether one of Akka's routers is calling. This takes tens of microseconds. Scatter-gather and
    /// tail-chopping ask from async methods that catch exceptions, and the compiler never inlines those.
    /// </summary>
    protected static bool IsRouterOnStack() => Array.Exists(
        new StackTrace().GetFrames(),
        static frame => frame.GetMethod()?.DeclaringType?.Namespace == typeof(Routee).Namespace);

    /// <summary>
    /// Returns whether an <c>Ask</c> was called on this reference just now. Call it once for each message.
    /// </summary>
    protected bool WasJustAsked()
    {
        if (!ReferenceEquals(_asked, this))
            return false;
        _asked = null;
        return true;
    }
}
