using System.Collections;
using System.Reflection;

namespace CretoAkka.Payloads;

/// <summary>
/// Compares a message with the copy that its receiver would read, field by field. <see cref="object.Equals(object)"/>
/// cannot do that: it compares lists by reference, and may leave fields out. Create one instance for each comparison.
/// </summary>
internal sealed class StateComparer
{
    // Only fields that are not sent can nest deeper.
    private const int MaxDepth = 8 * MessageJson.MaxDepth;

    // A member may refer back to its owner.
    private readonly HashSet<object> _open = new(ReferenceEqualityComparer.Instance);

    private FieldInfo? _different;

    /// <summary>Returns the innermost field of the application in which the two differ; null if none does.</summary>
    public static FieldInfo? FirstDifference(object sent, object read)
    {
        var comparer = new StateComparer();
        return comparer.HaveEqualFields(sent, read) ? null : comparer._different;
    }

    private bool AreEqual(object? sent, object? read) => (sent, read) switch
    {
        _ when ReferenceEquals(sent, read) => true,
        (null, _) or (_, null) => false,
        (byte[] a, byte[] b) => a.AsSpan().SequenceEqual(b),
        (Memory<byte> a, Memory<byte> b) => a.Span.SequenceEqual(b.Span),
        (ReadOnlyMemory<byte> a, ReadOnlyMemory<byte> b) => a.Span.SequenceEqual(b.Span),
        _ when sent is ValueType or string && IsSimple(sent.GetType()) => sent.Equals(read),
        _ when MemberTypes.IsDefaultArray(sent) || MemberTypes.IsDefaultArray(read) => sent.Equals(read),
        (IDictionary a, IDictionary b) => HaveEqualEntries(a, b),
        (IEnumerable a, IEnumerable b) => HaveEqualElements(a, b),
        _ when sent.GetType() != read.GetType() => false,
        _ => (IsOfRuntime(sent.GetType()) && sent.Equals(read)) || HaveEqualFields(sent, read),
    };

    private static bool IsSimple(Type type) => type.IsPrimitive || MemberTypes.IsSimple(type);

    private bool HaveEqualEntries(IDictionary sent, IDictionary read) => sent.Count == read.Count
        && sent.Keys.Cast<object>().All(key => read.Contains(key) && AreEqual(sent[key], read[key]));

    // The order of a set depends on its comparer, which is not sent.
    private bool HaveEqualElements(IEnumerable sent, IEnumerable read)
    {
        var (first, second) = (sent.Cast<object?>().ToList(), read.Cast<object?>().ToList());
        return first.Count == second.Count
            && (first.Zip(second).All(pair => AreEqual(pair.First, pair.Second))
                || (MemberTypes.IsSet(read.GetType()) && first.ToHashSet().SetEquals(second)));
    }

    private bool HaveEqualFields(object sent, object read)
    {
        if (_open.Count == MaxDepth)
            return false;
        if (!_open.Add(sent))
            return true;
        // Private fields of a runtime type, such as StringBuilder, hold state and must not be skipped as caches.
        var type = sent.GetType();
        var different = (IsOfRuntime(type) ? StateFields.AllOf(type) : StateFields.Of(type))
            .FirstOrDefault(field => !AreEqual(field.GetValue(sent), field.GetValue(read)));
        _open.Remove(sent);
        if (!IsOfRuntime(type) || _open.Count == 0)
            _different ??= different;
        return different is null;
    }

    private static bool IsOfRuntime(Type type) =>
        type.Assembly.FullName!.StartsWith("System.", StringComparison.Ordinal);
}
