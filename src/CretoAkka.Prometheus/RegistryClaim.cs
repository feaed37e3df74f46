using System.Runtime.CompilerServices;
using Prometheus;

namespace CretoAkka.Prometheus;

/// <summary>
/// An exclusive claim on a registry. Only one export may hold the claim at a time, because two exports would mix up
/// peers with the same name.
/// </summary>
internal sealed class RegistryClaim
{
    private static readonly ConditionalWeakTable<CollectorRegistry, RegistryClaim> Claims = [];

    private PrometheusCircuitMetrics? _holder;

    private RegistryClaim(CollectorRegistry registry)
    {
        // A registry cannot remove a callback, so one permanent callback forwards to whichever export holds the claim.
        registry.AddBeforeCollectCallback(() => Volatile.Read(ref _holder)?.Collect());
    }

    /// <summary>
    /// Acquires the claim. The holder's Collect is called before each scrape, until the claim is released.
    /// </summary>
    /// <exception cref="InvalidOperationException">Another export holds the claim.</exception>
    public static RegistryClaim Acquire(CollectorRegistry registry, PrometheusCircuitMetrics holder)
    {
        var claim = Claims.GetValue(registry, static r => new RegistryClaim(r));
        if (Interlocked.CompareExchange(ref claim._holder, holder, null) is not null)
            throw new InvalidOperationException(
                "This registry already exports circuits: dispose that export first, or use another registry.");
        return claim;
    }

    /// <summary>Releases the claim; does nothing if <paramref name="holder"/> does not hold it.</summary>
    public void Release(PrometheusCircuitMetrics holder) => Interlocked.CompareExchange(ref _holder, null, holder);
}
