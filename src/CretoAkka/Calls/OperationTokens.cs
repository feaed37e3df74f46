using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace CretoAkka.Calls;

/// <summary>Cancels the token of an operation, and finds out whether the operation uses that token.</summary>
internal static class OperationTokens
{
    // .NET sets this field when the first callback is registered, and clears it only on cancellation. No public member
    // shows a callback that has been removed again, as a driver's is between two reads.
    private static readonly FieldInfo? Callbacks = typeof(CancellationTokenSource).GetField(
        PrivateNames.CallbacksOfToken, BindingFlags.Instance | BindingFlags.NonPublic);

    private static readonly FieldInfo? FirstCallback = Callbacks?.FieldType.GetField(PrivateNames.FirstCallback);

    private static readonly ConditionalWeakTable<object, CancellationTokenSource> TokensOfResults = [];

    /// <summary>Cancels a token, whose callbacks run on the pool. Returns whether it has ever had a callback.</summary>
    public static bool Cancel(CancellationTokenSource source)
    {
        var hadCallbacks = Callbacks?.GetValue(source) is not null;
        return source.CancelAsync() != Task.CompletedTask || hadCallbacks;
    }

    /// <summary>Returns whether a callback waits for the token now.</summary>
    public static bool HasCallback(CancellationTokenSource source) =>
        Callbacks?.GetValue(source) is { } callbacks && FirstCallback?.GetValue(callbacks) is not null;

    /// <summary>Passes the caller's cancellation on after its call has ended, while anything holds the token.</summary>
    /// <remarks>
    /// The caller's token may live as long as the process, so it refers to the operation's token only weakly. That
    /// token holds the link, whose finalizer removes the callback from the caller's token. A result that waits for a
    /// callback may not hold the token itself, so it is made to.
    /// </remarks>
    public static void KeepLinked(CancellationTokenSource source, object? result, CancellationToken caller)
    {
        if (result is not null && HasCallback(source))
            TokensOfResults.AddOrUpdate(result, source);
        source.Token.UnsafeRegister(
            static _ => { },
            new Link(caller.UnsafeRegister(CancelIfAlive, new WeakReference<CancellationTokenSource>(source))));
    }

    private static void CancelIfAlive(object? weak)
    {
        if (((WeakReference<CancellationTokenSource>)weak!).TryGetTarget(out var source))
            _ = source.CancelAsync();
    }

    [SuppressMessage("Design", "MA0055", Justification = "Only the collector knows when nothing holds a token.")]
    private sealed class Link(CancellationTokenRegistration registration)
    {
        ~Link() => registration.Unregister();
    }
}
