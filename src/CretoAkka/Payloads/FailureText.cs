namespace CretoAkka.Payloads;

/// <summary>Formats the cause of a <c>Status.Failure</c> as the text that the peer gets.</summary>
internal static class FailureText
{
    private const int MaxInner = 8;
    private const int MaxInnerLength = 1000;

    /// <summary>Returns the type and the message of an exception, followed by those of its inner exceptions.</summary>
    public static string Of(Exception? cause) => cause is null
        ? "It failed without an exception."
        : string.Join(" ---> ", ChainOf(cause).Take(1 + MaxInner).Select(LineOf));

    private static IEnumerable<Exception> ChainOf(Exception cause)
    {
        for (var next = cause; next is not null; next = next.InnerException)
        {
            if (next is not AggregateException { InnerExceptions.Count: 1 }) // It only wraps the failure of a task.
                yield return next;
        }
    }

    private static string LineOf(Exception cause, int depth)
    {
        var line = cause is PeerFailureException ? cause.Message : $"{cause.GetType().Name}: {cause.Message}";
        if (depth == 0 || line.Length <= MaxInnerLength)
            return line;
        return line[..(char.IsLowSurrogate(line[MaxInnerLength]) ? MaxInnerLength - 1 : MaxInnerLength)] + "...";
    }
}
