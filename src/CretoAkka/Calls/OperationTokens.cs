using System.Reflection;

namespace CretoAkka.Calls;

/// <summary>Cancels the token of an operation, and finds out whether the operation uses that token.</summary>
internal static class OperationTokens
{
    // .NET sets this field when the first callback is registered, and clears it only on cancellation. No public member
    // shows a callback that has been removed again, as a driver's is between two reads.
    private static readonly FieldInfo? Callbacks = typeof(CancellationTokenSource).GetField(
        PrivateNames.CallbacksOfToken, BindingFlags.Instance | BindingFlags.NonPublic);

    /// <summary>Cancels a token, whose callbacks run on the pool. Returns whether it has ever had a callback.</summary>
    public static bool Cancel(CancellationTokenSource source)
    {
        var hadCallbacks = Callbacks?.GetValue(source) is not null;
        return source.CancelAsync() != Task.CompletedTask || hadCallbacks;
    }
}
