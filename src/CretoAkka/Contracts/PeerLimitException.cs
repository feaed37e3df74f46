namespace CretoAkka;

/// <summary>A peer is unknown and cannot be added, because a limit on the number of peers is reached.</summary>
/// <param name="peer">The peer that was not added.</param>
/// <param name="limit">The maximum number of peers.</param>
/// <param name="key">The setting that holds the limit.</param>
public sealed class PeerLimitException(PeerId peer, int limit, string key = "creto.circuit-breaker.max-peers")
    : InvalidOperationException(
        string.Create(System.Globalization.CultureInfo.InvariantCulture,
            $"Peer '{peer}' cannot be added: the limit {key} = {limit} is reached."))
{
    /// <summary>The peer that was not added.</summary>
    public PeerId Peer { get; } = peer;

    /// <inheritdoc/>
    public override string Message => base.Message + Advice;

    /// <summary>Further sentences, each after a space.</summary>
    internal string Advice { get; init; } = "";
}
