using BenchmarkDotNet.Configs;
using BenchmarkDotNet.Running;
using CretoAkka.Benchmarks.Cascades;
using CretoAkka.Benchmarks.Cases;
using CretoAkka.Benchmarks.Links;
using CretoAkka.Benchmarks.Ratios;
using CretoAkka.Benchmarks.Reads;
using CretoAkka.Benchmarks.Rounds;
using CretoAkka.Benchmarks.Throughput;

// `ratios` compares the library with its alternatives. `throughput` runs four replicas under load. `link` sends bulk
// data over a link with delayed packets. `cascade` lets a dependency of a service hang. `reads` reads from a
// majority under faults.
// Other arguments go to BenchmarkDotNet, as in `-- --filter '*'`.
if (args is ["ratios", .. var rest])
    return await Task.Run(() => RatioCommand.Run(rest));
if (args is ["throughput", .. var options])
    return await Task.Run(() => ThroughputCommand.Run(options));
if (args is ["link", .. var choices])
    return await LinkCommand.Run(choices);
if (args is ["cascade", .. var lengths])
    return await CascadeCommand.Run(lengths);
if (args is ["reads", .. var faults])
    return await ReadsCommand.Run(faults);
if (args is [CascadeService.Command, var plan])
    return CascadeService.Serve(plan);
if (args is [RemoteIdleCases.Command, var kind, var node])
{
    await RemoteIdleCases.Serve(kind, node);
    return 0;
}
if (args is [RoundProcess.Command, var side])
{
    await RoundProcess.Serve(Enum.Parse<RoundSide>(side));
    return 0;
}

// BenchmarkDotNet builds this project again. On a busy machine that takes longer than its default limit of two minutes.
BenchmarkSwitcher.FromAssembly(typeof(RatioCommand).Assembly)
    .Run(args, ManualConfig.Create(DefaultConfig.Instance).WithBuildTimeout(TimeSpan.FromMinutes(10)));
return 0;
