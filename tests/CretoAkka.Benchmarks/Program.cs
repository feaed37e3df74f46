using CretoAkka.Benchmarks.Cascades;
using CretoAkka.Benchmarks.Cases;
using CretoAkka.Benchmarks.Links;
using CretoAkka.Benchmarks.Ratios;
using CretoAkka.Benchmarks.Reads;
using CretoAkka.Benchmarks.Rounds;

// `ratios` compares the library with its alternatives. `link` sends bulk data over a link with delayed packets.
// `cascade` lets a dependency of a service hang. `reads` reads from a majority under faults.
if (args is ["ratios", .. var rest])
    return await Task.Run(() => RatioCommand.Run(rest));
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
await Console.Error.WriteLineAsync("Name a benchmark: ratios, link, cascade or reads.");
return 2;
