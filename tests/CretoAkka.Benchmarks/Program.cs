using BenchmarkDotNet.Configs;
using BenchmarkDotNet.Running;
using CretoAkka.Benchmarks.Links;
using CretoAkka.Benchmarks.Ratios;
using CretoAkka.Benchmarks.Rounds;
using CretoAkka.Benchmarks.Throughput;

// `-- ratios` compares by turns in this process and prints a table; `-- throughput` runs four replicas under load;
// `-- link` sends bulk over delayed packets. Anything else is BenchmarkDotNet's, as in `-- --filter '*'`.
if (args is ["ratios", .. var rest])
    return await Task.Run(() => RatioCommand.Run(rest));
if (args is ["throughput", .. var options])
    return await Task.Run(() => ThroughputCommand.Run(options));
if (args is ["link", .. var choices])
    return await LinkCommand.Run(choices);
if (args is [RoundProcess.Command, var carrier])
{
    await RoundProcess.Serve(Enum.Parse<RoundCarrier>(carrier));
    return 0;
}

// It builds this project again, analyzers and all, which a busy machine does not do in the two minutes it grants.
BenchmarkSwitcher.FromAssembly(typeof(RatioCommand).Assembly)
    .Run(args, ManualConfig.Create(DefaultConfig.Instance).WithBuildTimeout(TimeSpan.FromMinutes(10)));
return 0;
