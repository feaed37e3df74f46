using System.Globalization;
using CretoAkka.Mutation;

if (args is [TestHost.Command, var assembly, .. var mutated])
    return TestHost.Serve(assembly, mutated);

var minutes = 30;
if (args is ["--minutes", var text, ..] && int.TryParse(text, CultureInfo.InvariantCulture, out minutes))
    args = args[2..];
if (minutes <= 0 || args.Any(argument => argument.StartsWith('-', StringComparison.Ordinal)))
{
    await Console.Error.WriteLineAsync("Usage: .ci/mutate [--minutes N] [COMMIT | FOLDER_OR_FILE...]");
    return 2;
}

try
{
    var deadline = Log.Elapsed + TimeSpan.FromMinutes(minutes);
    var selection = args is [] or [_] && !args.Any(Selection.IsPath)
        ? await Selection.ChangedSinceAsync(args.FirstOrDefault("HEAD"))
        : Selection.Of(args);
    if (selection.Files.Count == 0)
    {
        Console.WriteLine("No line of a library is selected. Name an earlier commit, or a folder in src.");
        return 0;
    }

    using var workspace = await Workspace.CreateAsync(selection);
    var tests = await Coverage.MeasureAsync(workspace);
    var order = new TestOrder(workspace.Mutants, tests, selection.ChangedTests);
    Report.Print(await new MutationRun(workspace, order, deadline).RunAsync());
    return 0;
}
catch (ToolException e)
{
    await Console.Error.WriteLineAsync($"error: {e.Message}");
    return 1;
}
