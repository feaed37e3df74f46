using Akka.Actor;

namespace CretoAkka.AkkaInternals;

/// <summary>Resolves one name below <c>/temp</c>, in front of Akka's own container. Thread-safe.</summary>
/// <remarks>
/// Akka names its Asks by a counter in Base64, which spells every short word in time. When that Ask ends, Akka removes
/// the name from its container, even if another reference was registered under it.
/// </remarks>
internal sealed class PermanentTempName : DirectActorRef
{
    private static readonly Lock Adding = new();

    private readonly IInternalActorRef _next;
    private readonly IActorRef _child;

    private PermanentTempName(IInternalActorRef next, IActorRef child)
        : base(next) => (_next, _child) = (next, child);

    /// <inheritdoc/>
    public override IInternalActorRef Parent => _next.Parent;

    /// <summary>Makes a reference reachable by its path below <c>/temp</c>, until the system terminates.</summary>
    public static void Add(ExtendedActorSystem system, IActorRef child)
    {
        var root = (RootGuardianActorRef)system.Provider.RootGuardian;
        lock (Adding)
            root.SetTempContainer(new PermanentTempName(root.GetSingleChild("temp"), child));
    }

    /// <summary>Returns the running Ask that a permanent name hides, or null if there is none.</summary>
    public static IActorRef? HiddenAsk(IActorRefProvider provider, string name) =>
        provider.TempContainer.GetChild([name]) is var ask && !ask.IsNobody() ? ask : null;

    /// <inheritdoc/>
    public override IActorRef GetChild(IReadOnlyList<string> name) =>
        name is [var only] && only == _child.Path.Name ? _child : _next.GetChild(name);
}
