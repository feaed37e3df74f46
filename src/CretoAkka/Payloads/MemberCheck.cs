using System.Collections.Immutable;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace CretoAkka.Payloads;

/// <summary>
/// Enforces two rules that System.Text.Json does not check. A collection of non-nullable elements must not contain
/// null. The value of a member must have exactly the declared type, because the additional members of a derived type
/// would be lost.
/// </summary>
internal static class MemberCheck
{
    private static readonly MethodInfo EachOf = MethodOf(nameof(Each));
    private static readonly MethodInfo EachValueOf = MethodOf(nameof(EachValue));

    /// <summary>
    /// Returns a check that throws a <see cref="JsonException"/> for an invalid message, or null if the type needs no
    /// check.
    /// </summary>
    public static Action<object>? Of(JsonTypeInfo type)
    {
        var nullability = new NullabilityInfoContext();
        var checks = new List<(Func<object, object?> Get, Action<object> Check)>();
        foreach (var member in type.Properties)
        {
            if (member.Get is { } get && Of(member.PropertyType, Nullability(nullability, member)) is { } check)
                checks.Add((get, check));
        }
        return checks.Count == 0 ? null : message =>
        {
            foreach (var (get, check) in checks)
            {
                if (get(message) is { } value)
                    check(value);
            }
        };
    }

    /// <summary>Returns the check for a collection that is a message itself. Its elements may be null.</summary>
    public static Action<object>? OfValue(Type type) => Of(type, declared: null);

    private static NullabilityInfo? Nullability(NullabilityInfoContext context, JsonPropertyInfo member) =>
        member.AttributeProvider switch
        {
            PropertyInfo property => context.Create(property),
            FieldInfo field => context.Create(field),
            _ => null,
        };

    /// <summary>Returns the check for the values of a declared type, or null if they need none.</summary>
    public static Action<object>? Of(Type type, NullabilityInfo? declared)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (type.IsPrimitive || MemberTypes.IsSimple(type))
            return null;
        if (MemberTypes.ElementOf(type) is { } element)
            return Make(
                EachOf, [element], element, declared?.ElementType ?? declared?.GenericTypeArguments.FirstOrDefault());
        if (MemberTypes.EntryOf(type) is var (key, value))
            return Make(EachValueOf, [key, value], value, declared?.GenericTypeArguments.LastOrDefault());
        if (MemberTypes.IsTuple(type))
            return EachItem(type, declared);
        return type.IsValueType || type.IsSealed || type.IsAbstract ? null : found => MustBe(type, found);
    }

    // Checks each item of a tuple. Whether an item may be null is not declared on the tuple's field, but on the
    // matching type argument of the member that holds the tuple.
    private static Action<object> EachItem(Type tuple, NullabilityInfo? declared)
    {
        var items = StateFields.AllOf(tuple).OrderBy(field => field.MetadataToken).Select((field, i) =>
        {
            var item = declared?.GenericTypeArguments.ElementAtOrDefault(i);
            return (Field: field, Check: Of(field.FieldType, item), MayBeNull: MayBeNull(field.FieldType, item));
        }).ToArray();
        return found =>
        {
            foreach (var (field, check, mayBeNull) in items)
                Check(field.GetValue(found), check, mayBeNull);
        };
    }

    private static bool MayBeNull(Type type, NullabilityInfo? declared) =>
        type.IsValueType || declared?.ReadState != NullabilityState.NotNull;

    private static Action<object>? Make(MethodInfo method, Type[] arguments, Type element, NullabilityInfo? declared)
    {
        var check = Of(element, declared);
        var mayBeNull = MayBeNull(element, declared);
        return check is null && mayBeNull
            ? null
            : (Action<object>)method.MakeGenericMethod(arguments).Invoke(null, [check, mayBeNull])!;
    }

    private static Action<object> Each<T>(Action<object>? check, bool mayBeNull) => all =>
    {
        if (all is ImmutableArray<T> { IsDefault: true } || LazySequences.IsLazy((IEnumerable<T>)all))
            return;
        foreach (var one in (IEnumerable<T>)all)
            Check(one, check, mayBeNull);
    };

    private static Action<object> EachValue<TKey, TValue>(Action<object>? check, bool mayBeNull) => all =>
    {
        foreach (var (_, one) in (IEnumerable<KeyValuePair<TKey, TValue>>)all)
            Check(one, check, mayBeNull);
    };

    private static void Check(object? one, Action<object>? check, bool mayBeNull)
    {
        if (one is not null)
            check?.Invoke(one);
        else if (!mayBeNull)
            throw new ObstacleException(Flaw.OfNull("an element"));
    }

    private static void MustBe(Type declared, object found)
    {
        if (found.GetType() != declared)
            throw new ObstacleException(new Flaw(
                $"it has a {TypeNames.Of(found.GetType())} where the type declares a {TypeNames.Of(declared)}"));
    }

    private static MethodInfo MethodOf(string name) =>
        typeof(MemberCheck).GetMethod(name, BindingFlags.NonPublic | BindingFlags.Static)!;
}
