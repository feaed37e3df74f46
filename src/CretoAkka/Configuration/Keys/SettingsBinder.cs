using System.Reflection;
using CretoAkka.Configuration.Values;
using CretoAkka.Core;

namespace CretoAkka.Configuration.Keys;

/// <summary>
/// Converts between a record of settings and the values of its keys, by the <see cref="SettingAttribute"/> and
/// <see cref="SectionAttribute"/> of its properties. Immutable.
/// </summary>
internal sealed class SettingsBinder
{
    private const BindingFlags Everything = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private readonly ConstructorInfo _constructor;

    // A section has a binder, and a key only if it can be switched off.
    private readonly List<(PropertyInfo Property, SettingKey? Key, SettingsBinder? Section)> _members = [];

    /// <param name="record">The type of the record.</param>
    /// <param name="prefix">The path of its section, with a final dot.</param>
    public SettingsBinder(Type record, string prefix)
    {
        _constructor = record.GetConstructors().Single();
        foreach (var property in record.GetProperties(Everything).OrderBy(property => property.MetadataToken))
        {
            if (property.GetCustomAttribute<SettingAttribute>() is { } setting)
                _members.Add((property, KeyOf(property.PropertyType, setting, prefix), null));
            if (property.GetCustomAttribute<SectionAttribute>() is not { } section)
                continue;
            var inner = section.Key.Length == 0 ? prefix : $"{prefix}{section.Key}.";
            var isOptional = new NullabilityInfoContext().Create(property).ReadState == NullabilityState.Nullable;
            _members.Add((
                property, isOptional ? new(inner + "enabled", Choice.Switch) : null,
                new(property.PropertyType, inner)));
        }
    }

    /// <summary>The keys of the record and of its sections, in the order of their declaration.</summary>
    public IEnumerable<SettingKey> Keys =>
        _members.SelectMany(member => (member.Section?.Keys ?? []).Prepend(member.Key)).OfType<SettingKey>();

    /// <summary>Creates a record. The function returns the value for the id of a key.</summary>
    public object Bind(Func<string, object?> valueOf)
    {
        var record = _constructor.Invoke(new object?[_constructor.GetParameters().Length]);
        foreach (var (property, key, section) in _members)
        {
            var value = key is null ? true : valueOf(key.Id);
            property.SetValue(record, section is null ? value : value is true ? section.Bind(valueOf) : null);
        }
        return record;
    }

    /// <summary>Returns the values of a record by the ids of their keys. A section that is off has only one.</summary>
    public IEnumerable<(string Id, object? Value)> Values(object record)
    {
        foreach (var (property, key, section) in _members)
        {
            var value = property.GetValue(record);
            if (key is not null)
                yield return (key.Id, section is null ? value : value is not null);
            foreach (var inner in (value is null ? null : section?.Values(value)) ?? [])
                yield return inner;
        }
    }

    private static SettingKey KeyOf(Type type, SettingAttribute setting, string prefix)
    {
        var max = (Nullable.GetUnderlyingType(type) ?? type) == typeof(TimeSpan)
            ? TimeSpan.MillisecondsPerDay
            : setting.Max;
        return new(prefix + setting.Key, KindOf(type, setting, max))
        {
            KindInCode = KindOf(type, setting, Math.Max(max, setting.MaxInCode)),
        };
    }

    private static ValueKind KindOf(Type type, SettingAttribute setting, double max) => setting switch
    {
        { Kind: { } kind } => (ValueKind)Activator.CreateInstance(kind)!,
        { Words: [var no, var yes] } when type == typeof(bool) => new Choice((no, false), (yes, true)),
        { Words: { } words } => new Choice([.. words.Select(word => (word, MemberOf(type, word)))]),
        _ when Nullable.GetUnderlyingType(type) is { } some =>
            new Optional(setting.Null, KindOf(some, setting, max)),
        { IsSize: true } => new ByteSize((long)setting.Min, (long)max),
        _ when type == typeof(bool) => Choice.Switch,
        _ when type == typeof(int) => new WholeNumber<int>((int)setting.Min, (int)max),
        _ when type == typeof(long) => new WholeNumber<long>((long)setting.Min, (long)max),
        _ when type == typeof(double) => new Number(setting.Min, max, setting.AboveMin, setting.BelowMax),
        _ when type == typeof(TimeSpan) => new Duration(
            TimeSpan.FromMilliseconds(setting.Min), new((long)(max * TimeSpan.TicksPerMillisecond))),
        _ when type == typeof(string) => new ShortText((int)max),
        _ => throw new NotSupportedException($"The setting {setting.Key} needs a Kind, because it is a {type.Name}."),
    };

    private static object MemberOf(Type enumeration, string word) =>
        Enum.Parse(enumeration, word.Replace("-", "", StringComparison.Ordinal), ignoreCase: true);
}
