using System.Reflection;

namespace CretoAkka.TestSupport;

/// <summary>
/// Accesses a private field, so that a test can start a counter just below its limit, or see that memory is freed.
/// </summary>
internal static class PrivateField
{
    public static T Get<T>(object owner, string name) => (T)Find(owner.GetType(), name).GetValue(owner)!;

    public static int CountOf(object owner, string name) => Get<System.Collections.ICollection>(owner, name).Count;

    public static void Set(object owner, string name, object value) =>
        Find(owner.GetType(), name).SetValue(owner, value);

    private static FieldInfo Find(Type type, string name) =>
        type.GetField(name, BindingFlags.Instance | BindingFlags.NonPublic)
        ?? Find(type.BaseType ?? throw new MissingFieldException(name), name);
}
