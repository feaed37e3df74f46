using System.Globalization;
using System.Text.Json;

namespace CretoAkka.Benchmarks.Throughput;

/// <summary>Prints the measured throughput, and compares it with the ceiling that signatures set.</summary>
internal static class ThroughputReport
{
    public static void Write(InProcessResult m, (TimeSpan Sign, TimeSpan Verify) cost, int clients)
    {
        var (ceiling, signing, all) = (m.Ceiling(cost), m.Signing(cost), m.Took * Environment.ProcessorCount);
        Line($"four replicas in one process, Ed25519, SQLite, {clients} clients, {m.Took.TotalSeconds:0.0} s");
        Line($"measured             {m.Throughput:0} operations/s, {Per(m.Operations, m.Batches):0.0} a batch");
        Line($"ceiling              {ceiling:0} operations/s: {Environment.ProcessorCount} processors, signatures alone");
        Line($"share by the clock   {m.Throughput / ceiling:P0} of the ceiling");
        Line($"share by processor   {signing / m.Processor:P0} of this process's CPU time went into signatures");
        Line($"signatures/operation {Per(m.Created, m.Operations):0.00} made, {Per(m.Verified, m.Operations):0.00} checked");
        Line($"one signature        {Us(cost.Sign):0.0} us to make, {Us(cost.Verify):0.0} us to check");
        Line($"messages/operation   {Per(m.Messages, m.Operations):0.00} between replicas");
        Line($"processor/operation  {Us(m.Processor / m.Operations):0} us, for signatures {Us(signing / m.Operations):0} us");
        Line($"processors           {m.Processor / all:P0} used by this process");
    }

    public static void Write(EndToEndResult m, int clients)
    {
        var all = m.Took * Environment.ProcessorCount;
        Line($"the same as four processes, with circuits, Akka.Remote and HTTP too, {clients} clients");
        Line($"at first             {Of(m.Cold)}");
        Line($"warm                 {Of(m.Warm)}, {Per(m.Operations, m.Batches):0.0} a batch");
        Line($"processor/operation  {Us(m.Processor / m.Operations):0} us of the four replicas");
        Line($"processors           {m.Processor / all:P0} used by the replicas");
    }

    private static string Of(JsonElement load) => string.Create(
        CultureInfo.InvariantCulture,
        $"{load.GetProperty("throughput").GetDouble():0} operations/s, "
        + $"p50 {load.GetProperty("p50Ms").GetDouble():0.0} ms, p99 {load.GetProperty("p99Ms").GetDouble():0.0} ms");

    private static double Per(long what, long of) => what / (double)of;

    private static double Us(TimeSpan time) => time.TotalMicroseconds;

    private static void Line(FormattableString line) => Console.WriteLine(line.ToString(CultureInfo.InvariantCulture));
}
