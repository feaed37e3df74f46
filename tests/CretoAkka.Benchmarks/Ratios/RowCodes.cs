namespace CretoAkka.Benchmarks.Ratios;

/// <summary>The codes that <c>--only</c> accepts beside names, so that existing scripts keep working.</summary>
internal static class RowCodes
{
    /// <summary>The name of the group or row with this code. Any other text is returned unchanged.</summary>
    public static string ToName(string text) => Names.GetValueOrDefault(text, text);

    private static readonly Dictionary<string, string> Names = new(StringComparer.Ordinal)
    {
        ["P1"] = "call",
        ["P1a"] = "call/akka",
        ["P1b"] = "call/lock",
        ["P1c"] = "call/timed-akka",
        ["P1d"] = "call/timed-lock",
        ["P1e"] = "call/timed-plain-akka",
        ["P1f"] = "call/timed-plain-lock",
        ["P2"] = "async-call",
        ["P2a"] = "async-call/cancellable",
        ["P2b"] = "async-call/akka",
        ["P3"] = "refusal",
        ["P3a"] = "refusal/polly-outcome",
        ["P3b"] = "refusal/exception",
        ["P4"] = "local-message",
        ["P5"] = "remote",
        ["P5a"] = "remote/100b",
        ["P5b"] = "remote/1kb-default",
        ["P5c"] = "remote/1kb",
        ["P5d"] = "remote/single",
        ["P5f"] = "remote/1kb-batches",
        ["P5h"] = "remote/10kb",
        ["P5i"] = "remote/100kb",
        ["P5k"] = "remote/1kb-socket",
        ["P5l"] = "remote/10kb-socket",
        ["P5m"] = "remote/100kb-socket",
        ["P5n"] = "remote/single-socket",
        ["P5o"] = "remote/10kb-batches",
        ["P5p"] = "remote/single-batches",
        ["P5q"] = "remote/70kb",
        ["P6"] = "step",
        ["P6a"] = "step/transition",
        ["P7"] = "call-share",
        ["P7a"] = "call-share/failure",
        ["P7b"] = "call-share/both",
        ["P8"] = "contention",
        ["P8a"] = "contention/many-peers",
        ["P8b"] = "contention/one-to-many",
        ["P9"] = "memory",
        ["P9a"] = "memory/six-metrics",
        ["P9b"] = "memory/all-metrics",
        ["P10"] = "many-peers",
        ["P10a"] = "many-peers/calls-100k",
        ["P10b"] = "many-peers/churn",
        ["P10c"] = "many-peers/churn-growth",
        ["P11"] = "latency-window",
        ["P12"] = "scrape",
        ["P12a"] = "scrape/calls",
        ["P12b"] = "scrape/memory",
        ["P13"] = "broadcast",
        ["P14"] = "idle",
        ["P14a"] = "idle/10-peers",
        ["P14c"] = "idle/growth",
    };
}
