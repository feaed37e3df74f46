using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;

namespace CretoAkka.Queues;

/// <summary>The declared traits of message types. They apply where the sender gives no traits. Thread-safe.</summary>
internal sealed class TraitsTable
{
    private Declarations _declared;

    public TraitsTable() => _declared = new([]);

    /// <summary>Creates a copy of another table.</summary>
    public TraitsTable(TraitsTable other) => _declared = Volatile.Read(ref other._declared);

    /// <summary>Declares the traits of a type. A later declaration of the same type replaces the earlier one.</summary>
    public void Declare<T>(Func<T, MessageTraits> traits)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(traits);
        ImmutableInterlocked.Update(
            ref _declared,
            static (declared, of) => new(declared.Functions.SetItem(typeof(T), payload => of((T)payload))),
            traits);
    }

    /// <summary>
    /// Gets the traits of a message: the given traits if there are any, otherwise the declared traits.
    /// </summary>
    /// <returns>
    /// False if the application's traits function threw an exception, which <paramref name="flaw"/> then describes.
    /// </returns>
    public bool TryGet(
        object payload, MessageTraits? given, out MessageTraits traits, [NotNullWhen(false)] out string? flaw)
    {
        flaw = null;
        try
        {
            traits = given ?? Of(payload);
            return true;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            traits = MessageTraits.Default;
            flaw = $"The traits of a {TypeNames.Of(payload.GetType())} cannot be determined: {e.Message}";
            return false;
        }
    }

    /// <summary>Returns the declared traits of a message. Exceptions from their function are passed on.</summary>
    public MessageTraits Of(object payload) =>
        Volatile.Read(ref _declared).FunctionOf(payload.GetType())?.Invoke(payload) ?? MessageTraits.Default;

    private sealed class Declarations(ImmutableDictionary<Type, Func<object, MessageTraits>> functions)
    {
        private readonly ConcurrentDictionary<Type, Func<object, MessageTraits>?> _found = [];

        public ImmutableDictionary<Type, Func<object, MessageTraits>> Functions => functions;

        public Func<object, MessageTraits>? FunctionOf(Type type) =>
            functions.IsEmpty ? null : _found.GetOrAdd(type, static (one, all) => all.Find(one), this);

        private Func<object, MessageTraits>? Find(Type type)
        {
            var all = functions.Keys.Where(type.IsAssignableTo).ToList();
            var nearest = all.FindAll(one => !all.Exists(other => other != one && other.IsAssignableTo(one)));
            if ((nearest.Find(one => !one.IsInterface) ?? (nearest is [var only] ? only : null)) is { } found)
                return functions[found];
            var names = string.Join(" and ", nearest.Select(TypeNames.Of).Order(StringComparer.Ordinal));
            return nearest.Count == 0 ? null : _ => throw new InvalidOperationException(
                $"Its interfaces {names} each have traits. Call DeclareTraits<{TypeNames.Of(type)}> to choose.");
        }
    }
}
