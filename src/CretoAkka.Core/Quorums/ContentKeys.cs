using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace CretoAkka.Core.Quorums;

/// <summary>Gives the same number to keys that have the same content. Thread-safe, and takes no lock.</summary>
internal sealed class ContentKeys
{
    private const BindingFlags Declared =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly ConcurrentDictionary<Type, FieldInfo[]?> Fields = new();

    private ImmutableArray<object?> _known = [];

    /// <summary>Returns the number of a key. An exception from its <c>Equals</c> is passed on.</summary>
    public int NumberOf(object? key)
    {
        for (var number = 0; ; number++)
        {
            var known = _known;
            if (number == known.Length
                && ImmutableInterlocked.InterlockedCompareExchange(ref _known, known.Add(key), known) == known)
                return number;
            if (AreEqual(_known[number], key))
                return number;
        }
    }

    private static bool AreEqual(object? first, object? second)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack(); // A key may contain itself.
        if (Equals(first, second))
            return true;
        if (first is null || second is null)
            return false;
        if (BytesOf(first) is { } bytes && BytesOf(second) is { } others)
            return bytes.Span.SequenceEqual(others.Span);
        if (first.GetType() == second.GetType() && Fields.GetOrAdd(first.GetType(), FieldsOf) is { } fields)
            return Array.TrueForAll(fields, field => AreEqual(field.GetValue(first), field.GetValue(second)));
        if (!IsPlainCollection(first.GetType()) || !IsPlainCollection(second.GetType()))
            return first is not Array && StructuralComparisons.StructuralEqualityComparer.Equals(first, second);
        if (first is IDictionary a and not IList && second is IDictionary b) // Their own comparers may be too lenient.
        {
            var keys = a.Keys.Cast<object>().ToHashSet();
            return keys.SetEquals(b.Keys.Cast<object>()) && keys.All(key => AreEqual(a[key], b[key]));
        }
        var (items, otherItems) = (((IEnumerable)first).Cast<object?>(), ((IEnumerable)second).Cast<object?>());
        return IsSet(first) && IsSet(second)
            ? items.ToHashSet().SetEquals(otherItems)
            : items.SequenceEqual(otherItems, EqualityComparer<object?>.Create(AreEqual));
    }

    private static ReadOnlyMemory<byte>? BytesOf(object key) => key switch
    {
        byte[] bytes => bytes,
        ReadOnlyMemory<byte> bytes => bytes,
        Memory<byte> bytes => bytes,
        ArraySegment<byte> bytes => bytes,
        ImmutableArray<byte> bytes => bytes.AsMemory(),
        _ => default(ReadOnlyMemory<byte>?),
    };

    private static bool IsSet(object collection) =>
        Array.Exists(collection.GetType().GetInterfaces(), one => one.Name == typeof(IReadOnlySet<>).Name);

    // Any other collection may have more state than its items. The compiler's lists begin with "<>z__".
    private static bool IsPlainCollection(Type type) => type.IsSZArray
        || (type.IsGenericType && type.IsAssignableTo(typeof(IEnumerable))
            && (type.Namespace?.StartsWith("System.Collections.", StringComparison.Ordinal) == true
                || type.Name.StartsWith("<>z__", StringComparison.Ordinal)));

    // Returns the fields of a tuple, or of a type whose Equals the compiler has written. Otherwise returns null.
    private static FieldInfo[]? FieldsOf(Type type)
    {
        var isTuple = (type.IsAssignableTo(typeof(ITuple)) || type.Name == typeof(KeyValuePair<,>).Name)
            && type.Assembly == typeof(ITuple).Assembly;
        var isAnonymous = type.Name.Contains("__AnonymousType", StringComparison.Ordinal);
        var isRecord = type.GetMethod(nameof(Equals), Declared, [type])?.IsDefined(typeof(CompilerGeneratedAttribute));
        if (!isTuple && !isAnonymous && isRecord != true)
            return null;
        var inherited = type.BaseType == typeof(object) || type.IsValueType ? [] : FieldsOf(type.BaseType!);
        return inherited is null ? null : [.. inherited, .. type.GetFields(Declared)];
    }
}
