using System.Collections;

namespace CretoAkka.Payloads;

/// <summary>
/// The lists that the compiler generates for a collection expression of an interface type, such as
/// <see cref="IReadOnlyList{T}"/>. No program can name their types, so they travel as arrays, which have the same
/// interfaces.
/// </summary>
internal static class CompilerLists
{
    /// <summary>Returns whether a type is such a list.</summary>
    public static bool Contains(Type type) =>
        type.Name.StartsWith("<>z__ReadOnly", StringComparison.Ordinal)
        && type.GenericTypeArguments is [_]
        && type.IsAssignableTo(typeof(IEnumerable));

    /// <summary>Copies such a list into an array.</summary>
    public static Array ToArray(object list)
    {
        var elements = ((IEnumerable)list).Cast<object?>().ToArray();
        var array = Array.CreateInstance(list.GetType().GenericTypeArguments[0], elements.Length);
        elements.CopyTo(array, 0);
        return array;
    }
}
