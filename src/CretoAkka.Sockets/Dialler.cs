using System.Net;
using System.Net.Sockets;

namespace CretoAkka.Sockets;

/// <summary>Dials the addresses of a host in turn, and keeps the first connection that opens. Thread-safe.</summary>
/// <remarks>
/// A silent attempt goes on beside the next one, as in RFC 8305. Giving each address a share of the timeout would cut
/// off a slow one that works.
/// </remarks>
internal sealed class Dialler(SocketFactory sockets, TimeProvider time)
{
    private static readonly TimeSpan AttemptDelay = TimeSpan.FromMilliseconds(500);

    /// <summary>Opens a connection.</summary>
    /// <exception cref="TimeoutException">The deadline has passed. The message names the step.</exception>
    public async Task<Socket> DialAsync(string host, int port, CancellationToken deadline)
    {
        var step = $"the look-up of {host}";
        try
        {
            var addresses = await sockets.ResolveAsync(host, deadline).ConfigureAwait(false);
            step = $"the connection to {string.Join<IPAddress>(" or ", addresses)}";
            return await ConnectAsync(new(addresses), port, deadline).ConfigureAwait(false);
        }
        catch (Exception e) when (deadline.IsCancellationRequested)
        {
            throw new TimeoutException($"{step} did not finish within connection-timeout", e);
        }
    }

    private async Task<Socket> ConnectAsync(Queue<IPAddress> addresses, int port, CancellationToken deadline)
    {
        using var race = CancellationTokenSource.CreateLinkedTokenSource(deadline);
        List<Task<Socket>> attempts = [];
        List<Task> pending = [];
        Task<Socket>? winner = null;
        while (winner is null && addresses.Count + pending.Count > 0)
        {
            if (addresses.TryDequeue(out var address))
            {
                attempts.Add(sockets.ConnectAsync(address, port, race.Token));
                pending.Add(attempts[^1]);
            }
            Task[] nextTurn = addresses.Count > 0 ? [Task.Delay(AttemptDelay, time, race.Token)] : [];
            pending.Remove(await Task.WhenAny([.. pending, .. nextTurn]).ConfigureAwait(false));
            winner = attempts.Find(attempt => attempt.IsCompletedSuccessfully);
        }
        await race.CancelAsync().ConfigureAwait(false);
        await ((Task)Task.WhenAll(attempts)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (var loser in attempts.Where(attempt => attempt != winner && attempt.IsCompletedSuccessfully))
            (await loser.ConfigureAwait(false)).Dispose();
        return await (winner ?? attempts[0]).ConfigureAwait(false); // Without a winner, this throws the first error.
    }
}
