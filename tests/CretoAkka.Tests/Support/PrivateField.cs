using System.Reflection;

namespace CretoAkka.Tests.Support;

/// <summary>Accesses a private counter, so that a test can start it just below its limit.</summary>
internal static class PrivateField
{
    public static T Get<T>(object owner, string name) => (T)Find(owner.GetType(), name).GetValue(owner)!;

    public static void Set(object owner, string name, object value) =>
        Find(owner.GetType(), name).SetValue(owner, value);

    private static FieldInfo Find(Type type, string name) =>
        type.GetField(name, BindingFlags.Instance | BindingFlags.NonPublic)
        ?? Find(type.BaseType ?? throw new MissingFieldException(name), name);
}
