using System.Text.Json;

namespace CretoAkka.Benchmarks.Throughput;

/// <summary>The results of four replica processes under the load tool.</summary>
/// <param name="Cold">The load tool's summary of the first seconds.</param>
/// <param name="Warm">The load tool's summary after the warm-up.</param>
/// <param name="Processor">The CPU time of the four replicas during the warm run.</param>
/// <param name="Batches">The number of batches executed during the warm run.</param>
internal sealed record EndToEndResult(JsonElement Cold, JsonElement Warm, TimeSpan Processor, long Batches)
{
    /// <summary>The number of operations completed during the warm run.</summary>
    public long Operations => Warm.GetProperty("operations").GetInt64();

    /// <summary>The duration of the warm run.</summary>
    public TimeSpan Took => TimeSpan.FromSeconds(Warm.GetProperty("seconds").GetDouble());
}
