using System.Runtime.CompilerServices;

namespace CretoAkka.Core;

/// <summary>Lets each method of its owner log a warning only once, or once for each key. Thread-safe.</summary>
/// <param name="maxKeys">The most keys of one method. Peers choose some keys, so further ones are not logged.</param>
internal sealed class Once(int maxKeys = 1000)
{
    private readonly Dictionary<string, HashSet<object?>> _logged = [];

    /// <summary>Returns true the first time that a method asks with a key.</summary>
    public bool IsFirst(object? key = null, [CallerMemberName] string method = "")
    {
        lock (_logged)
        {
            var keys = _logged.GetValueOrDefault(method) ?? (_logged[method] = []);
            return keys.Count < maxKeys && keys.Add(key);
        }
    }
}
