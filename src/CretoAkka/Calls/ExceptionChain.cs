using System.Diagnostics;

namespace CretoAkka.Calls;

/// <summary>Looks at an exception together with its inner exceptions.</summary>
internal static class ExceptionChain
{
    /// <summary>Returns an exception and its causes, the outermost first.</summary>
    public static IEnumerable<Exception> Of(Exception? error)
    {
        for (; error is not null; error = error.InnerException)
            yield return error;
    }

    /// <summary>Returns whether the stack trace of the exception, or of a cause, contains one of the names.</summary>
    public static bool HasPassed(Exception? error, params string[] names) =>
        Of(error).Any(cause => HasFrame(cause, names));

    /// <summary>
    /// Returns the frame that called the innermost methods with this name. Null if the exception passed no such method.
    /// </summary>
    public static string? CallerOf(Exception? error, string name)
    {
        var lines = error is null ? [] : new StackTrace(error).ToString().Split('\n');
        return lines.SkipWhile(line => !HasName(line))
            .FirstOrDefault(line => line.Contains('(', StringComparison.Ordinal) && !HasName(line));

        bool HasName(string line) => line.Contains(name, StringComparison.Ordinal);
    }

    /// <summary>Returns whether the stack trace of the exception itself contains one of the names.</summary>
    /// <remarks>
    /// <see cref="Exception.StackTrace"/> would include a call stack that the thrower has recorded, as Polly does. That
    /// stack holds the methods whose completion led to the throw, although the exception has not passed them.
    /// </remarks>
    public static bool HasFrame(Exception error, string[] names)
    {
        var trace = new StackTrace(error).ToString();
        return Array.Exists(names, name => trace.Contains(name, StringComparison.Ordinal));
    }
}
