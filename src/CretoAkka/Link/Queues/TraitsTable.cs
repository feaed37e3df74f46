using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;

namespace CretoAkka.Queues;

/// <summary>The declared traits of message types. They apply where the sender gives no traits. Thread-safe.</summary>
internal sealed class TraitsTable
{
    private ImmutableDictionary<Type, Func<object, MessageTraits>> _declared;

    public TraitsTable() => _declared = ImmutableDictionary<Type, Func<object, MessageTraits>>.Empty;

    /// <summary>Creates a copy of another table.</summary>
    public TraitsTable(TraitsTable other) => _declared = Volatile.Read(ref other._declared);

    /// <summary>The interfaces that have a declaration, which has no effect.</summary>
    public IEnumerable<Type> Interfaces => Volatile.Read(ref _declared).Keys.Where(static type => type.IsInterface);

    /// <summary>Declares the traits of a type. A later declaration of the same type replaces the earlier one.</summary>
    public void Declare<T>(Func<T, MessageTraits> traits)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(traits);
        ImmutableInterlocked.Update(
            ref _declared,
            static (declared, of) => declared.SetItem(typeof(T), payload => of((T)payload)),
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
            flaw = $"The function for the traits of a {TypeNames.Of(payload.GetType())} failed: {e.Message}";
            return false;
        }
    }

    /// <summary>
    /// Returns the traits declared for the class of a message or its nearest base class. Exceptions from the declaring
    /// function are passed on.
    /// </summary>
    public MessageTraits Of(object payload)
    {
        var declared = Volatile.Read(ref _declared);
        if (declared.IsEmpty)
            return MessageTraits.Default;
        for (var type = payload.GetType(); type is not null; type = type.BaseType)
        {
            if (declared.TryGetValue(type, out var of))
                return of(payload) ?? MessageTraits.Default;
        }
        return MessageTraits.Default;
    }
}
