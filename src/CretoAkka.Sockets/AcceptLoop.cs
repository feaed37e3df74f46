using System.Net.Sockets;

namespace CretoAkka.Sockets;

/// <summary>Accepts connections until it is cancelled. No error ends it, and no connection delays the next.</summary>
internal sealed class AcceptLoop(TimeProvider time, TransportLog log)
{
    // An error such as "too many open files" repeats at once, so a loop without a delay would spin.
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    /// <summary>Runs the loop.</summary>
    /// <param name="accept">Waits for the next connection.</param>
    /// <param name="serve">Takes ownership of a connection. It must not block.</param>
    /// <param name="stop">Ends the loop.</param>
    public async Task RunAsync(
        Func<CancellationToken, ValueTask<Socket>> accept, Func<Socket, Task> serve, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                _ = serve(await accept(stop).ConfigureAwait(false));
            }
            catch (Exception e)
            {
                if (stop.IsCancellationRequested || HasCallerLeft(e))
                    continue;
                log.AcceptFailed(e);
                await Task.Delay(RetryDelay, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private static bool HasCallerLeft(Exception failure) =>
        failure is SocketException { SocketErrorCode: SocketError.ConnectionReset or SocketError.ConnectionAborted };
}
