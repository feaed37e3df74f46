using System.Collections;
using Akka.Actor;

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

    /// <summary>
    /// Returns a message with an array in place of such a list, also inside a <see cref="Status.Success"/>.
    /// </summary>
    public static object Replace(object message) => message switch
    {
        Status.Success { Status: { } content } when Replace(content) is var array && !ReferenceEquals(array, content) =>
            new Status.Success(array),
        _ => Contains(message.GetType()) ? ToArray(message) : message,
    };

    private static Array ToArray(object list)
    {
        var elements = ((IEnumerable)list).Cast<object?>().ToArray();
        var array = Array.CreateInstance(list.GetType().GenericTypeArguments[0], elements.Length);
        elements.CopyTo(array, 0);
        return array;
    }
}
