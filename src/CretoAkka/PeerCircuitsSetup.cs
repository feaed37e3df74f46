using System.Reflection;
using Akka.Actor;
using Akka.Actor.Setup;
using CretoAkka.Authentication;
using CretoAkka.Configuration;
using CretoAkka.Payloads;
using CretoAkka.Sessions;
using CretoAkka.Wire;

namespace CretoAkka;

/// <summary>
/// Options for <see cref="PeerCircuits"/> that are given in code: settings, keys and message types. Pass it to
/// <c>ActorSystem.Create</c> in an <see cref="ActorSystemSetup"/>.
/// </summary>
/// <example>
/// <code>
/// var setup = new PeerCircuitsSetup { Settings = CretoSettings.Reference with { Node = "node-1" } };
/// using var system = ActorSystem.Create("node-1", ActorSystemSetup.Create(BootstrapSetup.Create(), setup));
/// var circuits = PeerCircuits.Get(system);
/// </code>
/// </example>
public sealed class PeerCircuitsSetup : Setup
{
    /// <summary>
    /// The settings; null: the section <c>creto</c> of the system's configuration. Named instances always take theirs
    /// from the configuration.
    /// </summary>
    public CretoSettings? Settings { get; init; }

    /// <summary>The clock. The default is the system's; tests can give a virtual one.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>
    /// Signs for this node, and checks the signatures of its peers; null: sessions are protected only by secret
    /// numbers. Set it on all nodes or on none: a node with an authenticator has no session with a node without one.
    /// </summary>
    public IPeerAuthenticator? Authenticator { get; init; }

    /// <summary>
    /// Whether this node behaves like one of the next version of the wire protocol. Use it to rehearse a rolling
    /// upgrade; the default is false.
    /// </summary>
    /// <remarks>
    /// The node then offers the next version beside the present one, adds a field to every message, and sends messages
    /// of unknown kinds. Its peers ignore what they do not know.
    /// </remarks>
    public bool RehearsesUpgrade { get; init; }

    /// <summary>The traits that are declared by message type.</summary>
    internal TraitsTable Traits { get; } = new();

    /// <summary>
    /// Declares the traits of all messages of class <typeparamref name="T"/>. Derived classes have them too, unless
    /// they have a declaration of their own. Traits that are given to <see cref="PeerCircuits.Send"/> take precedence.
    /// </summary>
    /// <typeparam name="T">A class or struct. A declaration for an interface has no effect.</typeparam>
    /// <param name="traits">
    /// Returns the traits of a message. Several threads call it, and it must not block. If it throws, the message is
    /// refused.
    /// </param>
    /// <returns>This object.</returns>
    /// <exception cref="ArgumentNullException">There is no function.</exception>
    public PeerCircuitsSetup DeclareTraits<T>(Func<T, MessageTraits> traits)
        where T : notnull
    {
        Traits.Declare(traits);
        return this;
    }

    /// <summary>
    /// The assembly whose records can be sent and received without a serializer for them; null: only registered types
    /// can. The default is the program that was started. A test is started by its test runner, so it must set its own
    /// assembly here.
    /// </summary>
    public Assembly? Application { get; init; } = Assembly.GetEntryAssembly();

    /// <summary>The message types that are accepted beside the records of <see cref="Application"/>.</summary>
    internal MessageTable Messages { get; private set; } = MessageTable.Empty;

    /// <summary>
    /// Allows the records of an assembly as messages, sent or received, without a serializer for them. Register them on
    /// every node.
    /// </summary>
    /// <param name="assembly">The assembly that declares the records.</param>
    /// <returns>This object.</returns>
    /// <exception cref="ArgumentNullException">There is no assembly.</exception>
    public PeerCircuitsSetup RegisterMessages(Assembly assembly)
    {
        ArgumentNullException.ThrowIfNull(assembly);
        Messages = Messages.With(assembly);
        return this;
    }

    /// <summary>
    /// Allows one type as a message, sent or received, without a serializer for it. Register it on every node.
    /// </summary>
    /// <typeparam name="T">A concrete type. It does not have to be a record.</typeparam>
    /// <returns>This object.</returns>
    public PeerCircuitsSetup RegisterMessage<T>()
        where T : notnull
    {
        Messages = Messages.With(typeof(T));
        return this;
    }

    /// <summary>Creates the transport to a peer's address; null: Akka.Remote. Tests give a virtual network.</summary>
    internal Func<ActorSystem, string, IPeerTransport>? Connect { get; init; }

    /// <summary>The highest wire version that this node offers. Tests lower it to speak like an older node.</summary>
    internal int WireVersion { get; init; } = SessionProtocol.WireVersion;
}
