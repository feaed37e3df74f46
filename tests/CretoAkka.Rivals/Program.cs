using System.Globalization;
using CretoAkka.Rivals;
using CretoAkka.Rivals.Contenders;
using Microsoft.Extensions.Configuration;

CultureInfo.DefaultThreadCurrentCulture = CultureInfo.InvariantCulture;
if (args is [Worker.Command, var json])
    return await Worker.ServeAsync(json);

var options = new ConfigurationBuilder().AddCommandLine(args).Build();
var rows = (options["rows"] ?? "tell,ask-quorum,orleans,grpc-stream,grpc-call,proto-actor,akka").Split(',');
var loads = (options["loads"] ?? "1x100,8x100,64x100,8x65536").Split(',').Select(Load.Parse).ToList();
if (args.Length != 2 * options.AsEnumerable().Count()
    || args.Chunk(2).Any(option => option[0] is not ("--rows" or "--loads" or "--followers" or "--chart"))
    || rows.Except(Contender.All.Keys).Any()
    || loads.Contains(null)
    || !int.TryParse(options["followers"] ?? "3", CultureInfo.InvariantCulture, out var followers)
    || followers < 1)
{
    await Console.Error.WriteLineAsync(
        "usage: [--rows NAME,...] [--loads ROUNDSxBYTES,...] [--followers COUNT] [--chart FILE.svg]\n"
        + $"rows: {string.Join(", ", Contender.All.Keys)}");
    return 2;
}
var timings = await Comparison.RunAsync(rows, [.. loads.OfType<Load>()], followers);
timings.PrintTable();
if (options["chart"] is { } chart)
    await File.WriteAllTextAsync(chart, Chart.ToSvg(timings));
return 0;
