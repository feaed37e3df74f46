using Grpc.Core;

namespace CretoAkka.Grpc;

/// <summary>Options of a <see cref="PeerCircuitInterceptor"/>. The interceptor reads them when it is created.</summary>
public sealed class PeerCircuitInterceptorOptions
{
    /// <summary>
    /// A unary call that ends without an answer, for example at its deadline or by cancellation, counts as a failure of
    /// the peer if it has run for at least this time. If null, such a call does not count. The default is 1 s.
    /// </summary>
    /// <remarks>
    /// By default, shorter deadlines open the circuit too, if they keep expiring for 2 s and the peer answers no call.
    /// A value that you set replaces that rule.
    /// </remarks>
    /// <exception cref="ArgumentOutOfRangeException">The value is negative.</exception>
    public TimeSpan? CancellationFailsAfter
    {
        get;
        set => (field, HasOwnCancellationTime) = value < TimeSpan.Zero
            ? throw new ArgumentOutOfRangeException(
                nameof(value), value, $"{nameof(CancellationFailsAfter)} must not be negative. Null turns it off.")
            : (value, true);
    } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Returns whether an error status of the peer is a failure. By default only <see cref="StatusCode.Unavailable"/>
    /// is. A failed connection is a failure in any case.
    /// </summary>
    public Func<Status, bool> IsFailure { get; set => field = value ?? throw new ArgumentNullException(nameof(value)); }
        = static status => status.StatusCode == StatusCode.Unavailable;

    /// <summary>Whether the application has set <see cref="CancellationFailsAfter"/>.</summary>
    internal bool HasOwnCancellationTime { get; private set; }
}
