using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Remote;

namespace CretoAkka.AkkaInternals;

/// <summary>
/// Stands in front of Akka.Remote's endpoint manager, and reports each outgoing message before its <c>Tell</c> returns.
/// Akka has no public way to see a message that early. Thread-safe.
/// </summary>
internal sealed class RemoteSends : DirectActorRef
{
    private const string SendName = "Akka.Remote.EndpointManager+Send, Akka.Remote";

    private static readonly Type? Send = Type.GetType(SendName);
    private static readonly Lock Replacing = new();

    private readonly IActorRef _manager;
    private readonly Action<object, Address> _onSent;

    private RemoteSends(IActorRef manager, Action<object, Address> onSent)
        : base(manager) => (_manager, _onSent) = (manager, onSent);

    /// <summary>Begins to report the messages of an actor system, unless an earlier call has done so.</summary>
    /// <returns>False if it has no Akka.Remote, or this version of Akka sends its messages differently.</returns>
    public static bool TryObserve(ExtendedActorSystem system, Action<object, Address> onSent)
    {
        var remoting = (system.Provider as IRemoteActorRefProvider)?.Transport;
        var field = remoting?.GetType().GetField("_endpointManager", BindingFlags.Instance | BindingFlags.NonPublic);
        if (field?.FieldType != typeof(IActorRef)
            || Send?.GetProperty("Message")?.PropertyType != typeof(object)
            || Send.GetProperty("Recipient")?.PropertyType != typeof(RemoteActorRef))
            return false;
        lock (Replacing)
        {
            if (field.GetValue(remoting) is IActorRef manager and not RemoteSends)
                field.SetValue(remoting, new RemoteSends(manager, onSent));
            return field.GetValue(remoting) is RemoteSends;
        }
    }

    /// <inheritdoc/>
    protected override void TellInternal(object message, IActorRef sender)
    {
        _manager.Tell(message, sender);
        if (message.GetType() == Send)
            _onSent(MessageOf(message), RecipientOf(message).Path.Address);
    }

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_Message")]
    private static extern object MessageOf([UnsafeAccessorType(SendName)] object send);

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_Recipient")]
    private static extern RemoteActorRef RecipientOf([UnsafeAccessorType(SendName)] object send);
}
