using System.Collections.Concurrent;
using System.Reflection;

namespace CretoAkka.Payloads;

/// <summary>Collects the unusual comparers in the message that this thread writes. They are not serialized.</summary>
internal static class Comparers
{
    private static readonly ConcurrentDictionary<Type, PropertyInfo?> Properties = [];

    /// <summary>The comparers so far. Null if there were none.</summary>
    [field: ThreadStatic]
    public static List<object>? Seen { get; set; }

    /// <summary>Records a set or a dictionary. Its order counts only if its member is declared as sorted.</summary>
    public static void Note<TKey>(object collection, bool isSorted)
    {
        var comparer = collection is HashSet<TKey> set ? set.Comparer : Of(collection);
        if (isSorted
            ? !Comparer<TKey>.Default.Equals(comparer)
            : comparer is IEqualityComparer<TKey> and not KeyedComparer<TKey>
                && comparer != EqualityComparer<TKey>.Default && comparer != StringComparer.Ordinal)
            (Seen ??= []).Add(comparer!);
    }

    // A read-only wrapper has the comparer of its Dictionary or Set.
    private static object? Of(object collection) => Properties.GetOrAdd(collection.GetType(), Find) switch
    {
        { Name: "Dictionary" or "Set" } inner => Of(inner.GetValue(collection)!),
        var property => property?.GetValue(collection),
    };

    private static PropertyInfo? Find(Type type) => Array.Find(
        type.GetProperties(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic),
        one => one.Name is "Comparer" or "KeyComparer" or "Dictionary" or "Set"
            && MemberTypes.IsOfRuntime(one.DeclaringType!));
}
