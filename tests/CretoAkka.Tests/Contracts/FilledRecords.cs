using System.Collections;
using System.Collections.Immutable;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace CretoAkka.Tests.Contracts;

/// <summary>Creates records in which no field has its default value, be it public or not.</summary>
internal static class FilledRecords
{
    private const BindingFlags Declared =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    public static object Of(Type type) => (Nullable.GetUnderlyingType(type) ?? type) switch
    {
        var it when it == typeof(string) || it == typeof(object) => "text",
        var it when it == typeof(PeerId) => new PeerId("peer"),
        var it when it == typeof(TimeSpan) => TimeSpan.FromSeconds(1),
        var it when it == typeof(DateTimeOffset) => DateTimeOffset.UnixEpoch,
        { IsEnum: true } it => Enum.GetValues(it).Cast<object>().Last(),
        { IsPrimitive: true } it => Convert.ChangeType(1, it, null),
        { IsInterface: true, GenericTypeArguments: [var item] } => ArrayOf(item),
        { IsArray: true } it => ArrayOf(it.GetElementType()!),
        { GenericTypeArguments: [var item] } it when it.GetGenericTypeDefinition() == typeof(ImmutableArray<>) =>
            Activator.CreateInstance(it, Declared, null, [ArrayOf(item)], null)!,
        { IsInterface: true, GenericTypeArguments: [var key, var value] } => DictionaryOf(key, value),
        var it => Fill(RuntimeHelpers.GetUninitializedObject(it), it),
    };

    private static object Fill(object record, Type? type)
    {
        if (type is null || type == typeof(object) || type == typeof(ValueType))
            return record;
        if (type.Namespace?.StartsWith("CretoAkka", StringComparison.Ordinal) != true)
            throw new NotSupportedException($"There is no example of a {type}.");
        foreach (var field in type.GetFields(Declared))
            field.SetValue(record, Of(field.FieldType));
        return Fill(record, type.BaseType);
    }

    private static Array ArrayOf(Type item)
    {
        var array = Array.CreateInstance(item, 1);
        array.SetValue(Of(item), 0);
        return array;
    }

    private static IDictionary DictionaryOf(Type key, Type value)
    {
        var dictionary = (IDictionary)Activator.CreateInstance(typeof(Dictionary<,>).MakeGenericType(key, value))!;
        dictionary.Add(Of(key), Of(value));
        return dictionary;
    }
}
