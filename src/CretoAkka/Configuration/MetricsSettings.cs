using CretoAkka.Core;

namespace CretoAkka.Configuration;

/// <summary>Settings of exported metrics. Section <c>creto.metrics</c>.</summary>
public sealed record MetricsSettings
{
    /// <summary>Whether metrics are exported. Key <c>enabled</c>.</summary>
    [Setting("enabled")]
    public required bool Enabled { get; init; }

    /// <summary>
    /// The maximum number of peers that get metric series of their own. Any further peers are merged into series with
    /// the peer label <c>other</c>. Key <c>max-peers</c>.
    /// </summary>
    [Setting("max-peers", max: 100_000, MaxInCode = SettingAttribute.Unlimited)]
    public required int MaxPeers { get; init; }

    /// <summary>
    /// The maximum number of peers that get their own series for every metric. Further peers, up to
    /// <see cref="MaxPeers"/> in total, get their own series only for the few metrics that alerts need. Their detail
    /// metrics are merged into series with the peer label <c>other</c>. Key <c>detailed-peers</c>.
    /// </summary>
    [Setting("detailed-peers", 0, 100_000, MaxInCode = SettingAttribute.Unlimited)]
    public int DetailedPeers { get; init; } = 50;
}
