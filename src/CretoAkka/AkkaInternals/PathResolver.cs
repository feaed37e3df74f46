using System.Runtime.CompilerServices;
using Akka.Actor;

namespace CretoAkka.AkkaInternals;

/// <summary>
/// A name beside <c>/user</c> and <c>/temp</c>, below which a function finds the references. No reference has to be
/// registered. Thread-safe.
/// </summary>
/// <remarks>
/// Below <c>/user</c> only real actors can have a path, and below <c>/temp</c> an <see cref="ActorSelection"/> finds
/// nothing.
/// </remarks>
internal sealed class PathResolver : DirectActorRef
{
    private readonly ActorSystem _system;
    private readonly Func<string[], IActorRef?> _find;

    private PathResolver(ExtendedActorSystem system, string name, Func<string[], IActorRef?> find)
        : base(system.Provider.RootPath / name, system.Provider) => (_system, _find) = (system, find);

    /// <summary>Adds a name to the root of an actor system, until the system terminates.</summary>
    /// <param name="system">The actor system.</param>
    /// <param name="name">The name.</param>
    /// <param name="find">
    /// Returns the reference for the elements of a path below the name, or null if there is none. The elements may come
    /// from the network.
    /// </param>
    public static void Open(ExtendedActorSystem system, string name, Func<string[], IActorRef?> find)
    {
        // Akka's RegisterExtraName would change a dictionary that other threads are reading, so replace it instead.
        var resolver = new PathResolver(system, name, find);
        ref var names = ref ExtraNames((RootGuardianActorRef)system.Provider.RootGuardian);
        IReadOnlyDictionary<string, IInternalActorRef> before, after;
        do
        {
            before = Volatile.Read(ref names);
            after = new Dictionary<string, IInternalActorRef>(before, StringComparer.Ordinal) { [name] = resolver };
        }
        while (Interlocked.CompareExchange(ref names, after, before) != before);
    }

    /// <inheritdoc/>
    public override IActorRef GetChild(IReadOnlyList<string> name) => Find(name) ?? ActorRefs.Nobody;

    /// <inheritdoc/>
    protected override void TellInternal(object message, IActorRef sender)
    {
        var selection = message as ActorSelectionMessage;
        var names = selection?.Elements.Select(static element => $"{element}").ToArray() ?? [];
        // The empty reference answers an Identify, and makes dead letters of other messages.
        var found = Find(names)
            ?? new EmptyLocalActorRef(Provider, Path / names.Select(WithoutUid), _system.EventStream);
        found.Tell(selection?.Message ?? message, sender);
    }

    private IActorRef? Find(IEnumerable<string> names) =>
        _find([.. names.Select(WithoutUid).Where(static name => name.Length > 0)]);

    private static string WithoutUid(string name) => name.Split('#')[0];

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = PrivateMembers.ExtraNames)]
    private static extern ref IReadOnlyDictionary<string, IInternalActorRef> ExtraNames(RootGuardianActorRef root);
}
