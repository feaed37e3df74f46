namespace CretoAkka.Experiments.Reports;

internal static class ExperimentFiles
{
    /// <summary>Writes <c>name.csv</c>, and a <c>name-plot.svg</c> for each plot. Overwrites existing files.</summary>
    /// <exception cref="IOException">The directory cannot be written to.</exception>
    public static void Write(DirectoryInfo directory, string name, ExperimentResult outcome)
    {
        try
        {
            directory.Create();
            File.WriteAllText(Path.Combine(directory.FullName, $"{name}.csv"), TableCsv.Of(outcome.Table));
            foreach (var plot in outcome.Plots)
                File.WriteAllText(Path.Combine(directory.FullName, $"{name}-{plot.Name}.svg"), plot.ToSvg());
        }
        catch (UnauthorizedAccessException e)
        {
            throw new IOException(e.Message, e);
        }
    }
}
