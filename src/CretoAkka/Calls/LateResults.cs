using System.Data.Common;

namespace CretoAkka.Calls;

/// <summary>Releases the result of an operation whose caller gets an exception instead.</summary>
internal static class LateResults
{
    /// <summary>Disposes a result, if <see cref="CallOptions.DisposesLateResult"/> allows it. Never throws.</summary>
    public static Task ReleaseAsync<T>(T result, CallOptions? options) =>
        options?.DisposesLateResult ?? IsOwnedByCaller(result) ? DisposeAsync(result) : Task.CompletedTask;

    // Any other result may be shared, such as a client that was merely slow to connect.
    private static bool IsOwnedByCaller<T>(T result) =>
        result is DbConnection or DbTransaction or DbDataReader or HttpResponseMessage;

    // Asynchronous disposal comes first, because a rollback waits for a database that has just proved to be slow.
    private static async Task DisposeAsync(object? result)
    {
        try
        {
            if (result is IAsyncDisposable resource)
                await resource.DisposeAsync().ConfigureAwait(false);
            else
                (result as IDisposable)?.Dispose();
        }
        catch (Exception)
        {
            // The caller gets the exception that ended its call.
        }
    }
}
