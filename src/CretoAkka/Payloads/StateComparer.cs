using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace CretoAkka.Payloads;

/// <summary>
/// Compares a message field by field with the copy that its receiver would read. <see cref="object.Equals(object)"/> is
/// not enough: it compares lists by reference, and may skip fields. Create one instance for each comparison.
/// </summary>
internal sealed class StateComparer
{
    // Limits the recursion. Serialized members never nest this deep, but fields that are not serialized can.
    private const int MaxDepth = 8 * MessageJson.MaxDepth;

    // The objects that are being compared, to detect cycles: a member may refer back to its owner.
    private readonly HashSet<object> _visiting = new(ReferenceEqualityComparer.Instance);

    // A getter may lead to the same object as a field. Comparing that object twice would double the work at each level.
    private Dictionary<object, object>? _equalCopies;

    private MemberInfo? _different;

    /// <summary>Returns whether two messages have the same state.</summary>
    /// <param name="sent">The original message.</param>
    /// <param name="read">The copy.</param>
    /// <param name="different">
    /// The innermost member of an application type in which the messages differ. Null if no such member differs.
    /// </param>
    public static bool AreEqual(object sent, object read, out MemberInfo? different)
    {
        var comparer = new StateComparer();
        var areEqual = comparer.AreEqual(sent, read);
        different = comparer._different;
        return areEqual;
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
        (IEnumerable a, IEnumerable b) => LazySequences.HasArrived(a, b) ?? HaveEqualElements(a, b),
        _ when sent.GetType() != read.GetType() => false,
        _ => (MemberTypes.IsOfRuntime(sent.GetType()) && sent.Equals(read)) || HaveEqualFields(sent, read),
    };

    private static bool IsSimple(Type type) => type.IsPrimitive || MemberTypes.IsSimple(type);

    private bool HaveEqualEntries(IDictionary sent, IDictionary read) => sent.Count == read.Count
        && sent.Keys.Cast<object>().All(key => read.Contains(key) && AreEqual(sent[key], read[key]));

    // Sets may differ in order, because the order depends on the set's comparer, which is not sent.
    private bool HaveEqualElements(IEnumerable sent, IEnumerable read)
    {
        var (first, second) = (sent.Cast<object?>().ToList(), read.Cast<object?>().ToList());
        return first.Count == second.Count
            && (first.Zip(second).All(pair => AreEqual(pair.First, pair.Second))
                || (MemberTypes.IsSet(read.GetType()) && first.ToHashSet().SetEquals(second)));
    }

    private bool HaveEqualFields(object sent, object read)
    {
        if (_visiting.Count == MaxDepth)
            return false;
        if (ReferenceEquals(_equalCopies?.GetValueOrDefault(sent), read) || !_visiting.Add(sent))
            return true;
        // Private fields of a runtime type, such as StringBuilder, hold state and must not be skipped as caches.
        var type = sent.GetType();
        var fields = MemberTypes.IsOfRuntime(type) ? StateFields.AllOf(type) : StateFields.SentOf(type);
        var different = FindDifferentProperty(sent, read) // First, because an accessor changes its fields too.
            ?? fields.FirstOrDefault(field => !IsUnchanged(field, field.GetValue(sent), field.GetValue(read)))
            ?? FindDifferentAkkaState(sent, read);
        _visiting.Remove(sent);
        if (different is null && (AkkaState.Of(type).Length > 0 || WrittenAccessors.Of(type).Length > 0))
            (_equalCopies ??= new(ReferenceEqualityComparer.Instance))[sent] = read;
        if (!MemberTypes.IsOfRuntime(type) || _visiting.Count == 0)
            _different ??= different;
        return different is null;
    }

    // The receiver's constructor makes the same lazy sequence only if no setter can have replaced it.
    private bool IsUnchanged(FieldInfo field, object? value, object? copy) => AreEqual(value, copy)
        && !(LazySequences.IsLeftBehind(value, copy)
            && StateFields.MemberOf(field) is not (PropertyInfo { SetMethod: null } or FieldInfo { IsInitOnly: true }));

    private MemberInfo? FindDifferentAkkaState(object sent, object read)
    {
        foreach (var member in AkkaState.Of(sent.GetType()))
        {
            var (value, copy) = (member.ValueIn(sent), member.ValueIn(read));
            if (LazySequences.IsLeftBehind(value, copy) || !AreEqual(value, copy))
                return member.Info;
        }
        return null;
    }

    // A getter may fill in a default for a field that was never set.
    private PropertyInfo? FindDifferentProperty(object sent, object read)
    {
        foreach (var (property, stored) in WrittenAccessors.Of(sent.GetType()))
        {
            if ((property.GetGetMethod() is not null && !AreEqual(property.GetValue(sent), property.GetValue(read)))
                || (stored?.GetValue(sent) is { } value && !IsZero(value) && !AreEqual(value, stored.GetValue(read))))
                return property;
        }
        return null;
    }

    private static bool IsZero(object value) =>
        value is "" || (value is ValueType && value.Equals(RuntimeHelpers.GetUninitializedObject(value.GetType())));
}
